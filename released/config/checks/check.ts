export * from "../../../config/checks/check";
