export * from "../../../config/checks/applications/containers";
