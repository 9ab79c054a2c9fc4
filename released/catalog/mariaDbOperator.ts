export * from "../../catalog/mariaDbOperator";
