export * from "../../../config/checks/appEntries";
