export * from "../../../config/model/features/plans";
