export * from "../../../config/checks/gatewayEntry";
