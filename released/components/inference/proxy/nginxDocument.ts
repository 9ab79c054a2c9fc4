export * from "../../../../components/inference/proxy/nginxDocument";
