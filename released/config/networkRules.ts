export * from "../../config/base/kubernetes/networkRules";
