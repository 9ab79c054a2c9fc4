export * from "../../../config/checks/applications/secretFiles";
