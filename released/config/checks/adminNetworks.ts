export * from "../../../config/checks/adminNetworks";
