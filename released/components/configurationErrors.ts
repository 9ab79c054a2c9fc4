export * from "../../components/talos/configurationErrors";
