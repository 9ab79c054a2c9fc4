export * from "../../../config/deployed/apps/changes";
