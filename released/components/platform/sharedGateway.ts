export * from "../../../components/platform/sharedGateway";
