export * from "../../../config/checks/inference";
