export * from "../../components/machines/configurationErrors";
