export * from "../../../config/planning/appVariables";
