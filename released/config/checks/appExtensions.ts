export * from "../../../config/checks/appExtensions";
