export * from "../../../components/vault/flavors";
