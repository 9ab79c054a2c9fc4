export * from "../../../config/checks/nodes/extensions";
