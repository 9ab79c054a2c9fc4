export * from "../../../../components/dns/galera/schema";
