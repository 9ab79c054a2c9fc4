export * from "../../catalog/certManager";
