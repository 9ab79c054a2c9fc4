export * from "../../../components/dns/zones";
