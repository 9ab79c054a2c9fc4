export * from "../../../config/checks/applications/limits";
