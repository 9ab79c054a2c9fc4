export * from "../../catalog/harbor";
