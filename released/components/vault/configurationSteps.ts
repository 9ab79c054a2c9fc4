export * from "../../../components/vault/configurationSteps";
