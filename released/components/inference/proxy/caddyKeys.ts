export * from "../../../../components/inference/proxy/caddyKeys";
