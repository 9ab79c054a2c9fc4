export * from "../../config/clusterIssuer";
