export * from "../../../config/planning/appNames";
