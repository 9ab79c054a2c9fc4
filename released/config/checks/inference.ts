export * from "../../../config/checks/platform/inference";
