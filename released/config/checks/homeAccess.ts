export * from "../../../config/checks/platform/homeAccess";
