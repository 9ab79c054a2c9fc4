export * from "../../../config/checks/appNames";
