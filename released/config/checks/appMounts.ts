export * from "../../../config/checks/applications/mounts";
