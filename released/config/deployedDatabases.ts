export * from "../../config/deployedDatabases";
