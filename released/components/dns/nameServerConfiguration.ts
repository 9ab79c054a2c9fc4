export * from "../../../components/dns/nameServerConfiguration";
