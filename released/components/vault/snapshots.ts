export * from "../../../components/vault/snapshots";
