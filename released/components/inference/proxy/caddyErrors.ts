export * from "../../../../components/inference/proxy/caddyErrors";
