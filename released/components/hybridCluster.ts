export * from "../../components/hybridCluster";
