export * from "../../catalog/vault";
