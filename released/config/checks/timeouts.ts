export * from "../../../config/checks/nodes/timeouts";
