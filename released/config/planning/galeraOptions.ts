export * from "../../../config/planning/galeraOptions";
