export * from "../../components/services/etcdSnapshots";
