export * from "../../config/tenantLabel";
