export * from "../../../config/planning/proxmoxHosts";
