export * from "../../../config/checks/network/adminNetworks";
