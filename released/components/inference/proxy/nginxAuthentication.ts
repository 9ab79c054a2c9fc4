export * from "../../../../components/inference/proxy/nginxAuthentication";
