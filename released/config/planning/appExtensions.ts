export * from "../../../config/planning/appExtensions";
