export * from "../../components/services/providerDns";
