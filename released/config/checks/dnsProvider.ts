export * from "../../../config/checks/dnsProvider";
