export * from "../../../config/checks/homeMemory";
