export * from "../../../components/inference/proxyContainer";
