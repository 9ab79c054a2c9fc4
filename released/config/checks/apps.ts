export * from "../../../config/checks/applications/apps";
