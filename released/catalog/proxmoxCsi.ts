export * from "../../catalog/proxmoxCsi";
