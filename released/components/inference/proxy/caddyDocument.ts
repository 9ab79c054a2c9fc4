export * from "../../../../components/inference/proxy/caddyDocument";
