export * from "../../../config/checks/network/gatewayEntry";
