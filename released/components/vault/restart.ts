export * from "../../../components/vault/restart";
