export * from "../../config/gatewayApiChart";
