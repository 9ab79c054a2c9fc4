export * from "../../config/networkRules";
