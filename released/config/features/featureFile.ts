export * from "../../../config/model/features/featureFile";
