export * from "../../../components/inference/clientSecrets";
