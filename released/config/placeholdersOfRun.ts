export * from "../../config/deployed/state/placeholdersOfRun";
