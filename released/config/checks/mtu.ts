export * from "../../../config/checks/network/mtu";
