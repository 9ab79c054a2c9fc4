export * from "../../../components/platform/gateway";
