export * from "../../catalog/containers";
