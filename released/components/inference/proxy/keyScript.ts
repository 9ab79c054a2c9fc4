export * from "../../../../components/inference/proxy/keyScript";
