export * from "../../../config/checks/mtu";
