export * from "../../../components/features/createFeatures";
