export * from "../../../config/checks/applications/sites";
