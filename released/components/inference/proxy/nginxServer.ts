export * from "../../../../components/inference/proxy/nginxServer";
