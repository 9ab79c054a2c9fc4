export * from "../../../../components/inference/proxy/routes";
