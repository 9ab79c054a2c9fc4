export * from "../../../config/deployed/changes/refusedChange";
