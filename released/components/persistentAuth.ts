export * from "../../components/cluster/persistentAuth";
