export * from "../../../config/checks/timeouts";
