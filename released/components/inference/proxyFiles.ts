export * from "../../../components/inference/proxyFiles";
