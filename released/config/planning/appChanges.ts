export * from "../../../config/planning/appChanges";
