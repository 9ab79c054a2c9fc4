export * from "../../../config/checks/proxmoxHa";
