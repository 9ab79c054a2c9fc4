export * from "../../../config/checks/placeholders";
