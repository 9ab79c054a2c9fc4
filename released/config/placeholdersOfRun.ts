export * from "../../config/placeholdersOfRun";
