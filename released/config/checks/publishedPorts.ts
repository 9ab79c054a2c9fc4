export * from "../../../config/checks/publishedPorts";
