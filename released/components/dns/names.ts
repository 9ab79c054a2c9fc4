export * from "../../../components/dns/names";
