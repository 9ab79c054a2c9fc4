export * from "../../../config/checks/nodes/controlPlanes";
