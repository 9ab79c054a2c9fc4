export * from "../../../components/platform/gatewayAddress";
