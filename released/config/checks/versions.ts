export * from "../../../config/checks/nodes/versions";
