export * from "../../../../components/inference/proxy/errors";
