export * from "../../../components/platform/proxmoxCsiAccount";
