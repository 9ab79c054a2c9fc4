export * from "../../../config/checks/applications/extensions";
