export * from "../../../config/features/feature";
