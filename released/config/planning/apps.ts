export * from "../../../config/planning/apps";
