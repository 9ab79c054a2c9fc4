export * from "../../../config/checks/clusterNetworks";
