export * from "../../components/configurationErrors";
