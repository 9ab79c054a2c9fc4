export * from "../../../components/dns/nameServers";
