export * from "../../../components/vault/networkPolicies";
