export * from "../../catalog/reloader";
