export * from "../../../config/features/plan";
