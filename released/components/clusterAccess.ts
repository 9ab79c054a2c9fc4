export * from "../../components/clusterAccess";
