export * from "../../../../components/inference/proxy/caddyRoutes";
