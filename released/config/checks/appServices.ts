export * from "../../../config/checks/applications/services";
