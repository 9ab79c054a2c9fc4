export * from "../../../components/etcd/snapshots";
