export * from "../../catalog/grafana";
