export * from "../../../config/planning/removals";
