export * from "../../../components/helm/chartDefinitions";
