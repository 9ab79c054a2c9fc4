export * from "../../config/base/kubernetes/gatewayApiChart";
