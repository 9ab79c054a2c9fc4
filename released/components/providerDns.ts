export * from "../../components/providerDns";
