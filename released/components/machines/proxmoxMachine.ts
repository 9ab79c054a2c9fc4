export * from "../../../components/machines/proxmoxMachine";
