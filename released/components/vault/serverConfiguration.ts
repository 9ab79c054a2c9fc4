export * from "../../../components/vault/serverConfiguration";
