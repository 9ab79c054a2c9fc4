export * from "../../../config/features/coreLogin";
