export * from "../../../config/features/plans";
