export * from "../../../config/model/features/feature";
