export * from "../../../components/kubernetes/clusterAccess";
