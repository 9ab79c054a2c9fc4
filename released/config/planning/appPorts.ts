export * from "../../../config/planning/appPorts";
