export * from "../../../../components/dns/powerdns/configuration";
