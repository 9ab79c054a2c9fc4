export * from "../../config/changeRules";
