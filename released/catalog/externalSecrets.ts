export * from "../../catalog/externalSecrets";
