export * from "../../../config/checks/appPorts";
