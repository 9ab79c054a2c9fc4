export * from "../../../components/dns/chartValues";
