export * from "../../../config/checks/tenantHostnames";
