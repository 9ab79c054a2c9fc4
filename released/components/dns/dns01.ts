export * from "../../../components/dns/dns01";
