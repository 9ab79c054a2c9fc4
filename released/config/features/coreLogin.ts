export * from "../../../config/model/features/coreLogin";
