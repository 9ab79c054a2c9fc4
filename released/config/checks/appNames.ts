export * from "../../../config/checks/applications/names";
