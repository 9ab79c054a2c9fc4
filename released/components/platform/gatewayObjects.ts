export * from "../../../components/platform/gatewayObjects";
