export * from "../../../components/secrets/sealedSecrets";
