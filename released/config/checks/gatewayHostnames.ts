export * from "../../../config/checks/gatewayHostnames";
