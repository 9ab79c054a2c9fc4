export * from "../../../config/checks/vpsMemory";
