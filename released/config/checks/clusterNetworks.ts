export * from "../../../config/checks/network/clusterNetworks";
