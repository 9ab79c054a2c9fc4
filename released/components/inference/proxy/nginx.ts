export * from "../../../../components/inference/proxy/nginx";
