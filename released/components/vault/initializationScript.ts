export * from "../../../components/vault/initializationScript";
