export * from "../../../components/dns/networkPolicies";
