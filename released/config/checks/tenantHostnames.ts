export * from "../../../config/checks/dns/tenantHostnames";
