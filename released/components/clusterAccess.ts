export * from "../../components/cluster/access";
