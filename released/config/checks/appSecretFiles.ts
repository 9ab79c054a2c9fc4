export * from "../../../config/checks/appSecretFiles";
