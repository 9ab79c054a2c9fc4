export * from "../../../components/features/featureResources";
