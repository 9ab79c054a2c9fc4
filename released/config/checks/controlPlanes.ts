export * from "../../../config/checks/controlPlanes";
