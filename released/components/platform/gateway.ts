export * from "../../../components/gateway/gateway";
export { clusterIssuerName } from "../../../config/base/kubernetes/clusterIssuer";
