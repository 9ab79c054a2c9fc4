export * from "../../../components/vault/names";
