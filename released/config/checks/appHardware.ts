export * from "../../../config/checks/appHardware";
