export * from "../../config/base/kubernetes/clusterIssuer";
