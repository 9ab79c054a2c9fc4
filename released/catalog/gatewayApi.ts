export * from "../../catalog/gatewayApi";
