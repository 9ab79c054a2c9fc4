export * from "../../../config/deployed/changes/nodeChanges";
