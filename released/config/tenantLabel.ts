export * from "../../config/base/kubernetes/tenantLabel";
