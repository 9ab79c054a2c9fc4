export * from "../../../components/inference/networkPolicies";
