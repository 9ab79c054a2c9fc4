export * from "../../../config/checks/dns/records";
