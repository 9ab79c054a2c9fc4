export * from "../../../components/etcd/names";
