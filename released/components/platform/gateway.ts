export * from "../../../components/gateway/gateway";
