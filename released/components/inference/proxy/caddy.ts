export * from "../../../../components/inference/proxy/caddy";
