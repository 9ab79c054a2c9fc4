export * from "../../../config/deployed/changes/removals";
