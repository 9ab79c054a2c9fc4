export * from "../../../config/checks/sizing/homeMemory";
