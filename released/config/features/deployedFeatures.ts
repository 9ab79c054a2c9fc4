export * from "../../../config/features/deployedFeatures";
