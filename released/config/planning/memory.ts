export * from "../../../config/planning/memory";
