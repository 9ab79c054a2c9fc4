export * from "../../../components/dns/zoneObjects";
