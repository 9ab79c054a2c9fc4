export * from "../../../config/checks/nodes/proxmoxHa";
