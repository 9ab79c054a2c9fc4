export * from "../../../../components/inference/proxy/settings";
