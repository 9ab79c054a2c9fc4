export * from "../../../components/platform/proxmoxCsiValues";
