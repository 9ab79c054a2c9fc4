export * from "../../catalog/flux";
