export * from "../../../components/inference/oauth2Proxy";
