export * from "../../../config/checks/applications/ports";
