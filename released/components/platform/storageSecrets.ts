export * from "../../../components/platform/storageSecrets";
