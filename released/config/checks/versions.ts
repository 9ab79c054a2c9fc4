export * from "../../../config/checks/versions";
