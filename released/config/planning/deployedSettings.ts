export * from "../../../config/deployed/changes/deployedSettings";
