export * from "../../../components/helm/charts";
