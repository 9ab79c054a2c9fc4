export * from "../../../config/planning/modelMemory";
