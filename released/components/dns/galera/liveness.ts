export * from "../../../../components/dns/galera/liveness";
