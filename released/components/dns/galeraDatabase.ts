export * from "../../../components/dns/galeraDatabase";
