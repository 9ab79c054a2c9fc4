export * from "../../../config/model/features/plan";
