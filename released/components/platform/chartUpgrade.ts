export * from "../../../components/helm/chartUpgrade";
