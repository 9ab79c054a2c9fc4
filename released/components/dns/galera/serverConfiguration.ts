export * from "../../../../components/dns/galera/serverConfiguration";
