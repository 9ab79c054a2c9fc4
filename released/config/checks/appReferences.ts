export * from "../../../config/checks/applications/references";
