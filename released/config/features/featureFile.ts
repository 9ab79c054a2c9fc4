export * from "../../../config/features/featureFile";
