export * from "../../../config/checks/extensions";
