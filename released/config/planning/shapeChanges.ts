export * from "../../../config/deployed/changes/shapeChanges";
