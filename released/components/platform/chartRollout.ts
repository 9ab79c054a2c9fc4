export * from "../../../components/helm/chartRollout";
