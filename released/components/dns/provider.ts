export * from "../../../components/dns/provider";
