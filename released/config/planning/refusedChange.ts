export * from "../../../config/planning/refusedChange";
