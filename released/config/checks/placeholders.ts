export * from "../../../config/checks/input/placeholders";
