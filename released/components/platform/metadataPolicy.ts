export * from "../../../components/platform/metadataPolicy";
