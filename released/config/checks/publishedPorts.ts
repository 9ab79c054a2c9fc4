export * from "../../../config/checks/network/publishedPorts";
