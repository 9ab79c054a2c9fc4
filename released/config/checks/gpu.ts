export * from "../../../config/checks/nodes/gpu";
