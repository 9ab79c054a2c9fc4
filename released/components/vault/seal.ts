export * from "../../../components/vault/seal";
