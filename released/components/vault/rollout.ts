export * from "../../../components/vault/rollout";
