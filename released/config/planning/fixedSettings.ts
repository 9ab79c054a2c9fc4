export * from "../../../config/planning/fixedSettings";
