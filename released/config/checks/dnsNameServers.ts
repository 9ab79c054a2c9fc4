export * from "../../../config/checks/dns/nameServers";
