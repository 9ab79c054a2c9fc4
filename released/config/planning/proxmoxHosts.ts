export * from "../../../config/model/nodes/proxmoxHosts";
