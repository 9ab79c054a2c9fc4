export * from "../../../config/checks/homeAccess";
