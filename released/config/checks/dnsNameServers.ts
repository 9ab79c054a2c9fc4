export * from "../../../config/checks/dnsNameServers";
