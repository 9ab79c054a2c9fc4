export * from "../../../components/dns/version";
