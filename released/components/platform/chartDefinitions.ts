export * from "../../../components/platform/chartDefinitions";
