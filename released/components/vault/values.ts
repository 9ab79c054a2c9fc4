export * from "../../../components/vault/values";
