export * from "../../../components/vault/initializationJob";
