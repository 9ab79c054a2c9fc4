export * from "../../../config/planning/appSecrets";
