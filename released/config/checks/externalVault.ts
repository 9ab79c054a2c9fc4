export * from "../../../config/checks/platform/externalVault";
