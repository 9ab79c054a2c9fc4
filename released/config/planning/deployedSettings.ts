export * from "../../../config/planning/deployedSettings";
