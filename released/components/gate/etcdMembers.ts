export * from "../../../components/gate/etcdMembers";
