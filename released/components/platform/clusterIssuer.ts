export * from "../../../components/platform/clusterIssuer";
