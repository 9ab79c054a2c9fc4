export * from "../../catalog/sealedSecrets";
