export * from "../../../components/vault/hcl";
