export * from "../../../config/checks/apps";
