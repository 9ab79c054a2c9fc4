export * from "../../../components/vault/external";
