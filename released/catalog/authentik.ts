export * from "../../catalog/authentik";
