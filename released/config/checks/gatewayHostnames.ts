export * from "../../../config/checks/dns/gatewayHostnames";
