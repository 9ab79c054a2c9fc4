export * from "../../../components/platform/clusterStorage";
