export * from "../../config/policySettings";
