export * from "../../../components/kubernetes/clusterProvider";
