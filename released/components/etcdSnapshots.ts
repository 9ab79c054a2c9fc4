export * from "../../components/etcdSnapshots";
