export * from "../../../../components/dns/galera/accounts";
