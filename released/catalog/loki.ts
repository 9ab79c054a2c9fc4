export * from "../../catalog/loki";
