export * from "../../../components/platform/clusterNetwork";
