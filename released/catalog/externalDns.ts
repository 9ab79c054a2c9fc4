export * from "../../catalog/externalDns";
