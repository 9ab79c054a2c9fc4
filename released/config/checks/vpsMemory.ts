export * from "../../../config/checks/sizing/vpsMemory";
