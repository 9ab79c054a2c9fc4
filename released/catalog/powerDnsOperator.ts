export * from "../../catalog/powerDnsOperator";
