export * from "../../../components/vault/policies";
