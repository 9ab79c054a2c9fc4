export * from "../../../config/checks/externalVault";
