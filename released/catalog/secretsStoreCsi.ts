export * from "../../catalog/secretsStoreCsi";
