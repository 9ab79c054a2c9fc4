export * from "../../../config/deployed/changes/namespaceHandovers";
