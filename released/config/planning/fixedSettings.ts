export * from "../../../config/deployed/changes/fixedSettings";
