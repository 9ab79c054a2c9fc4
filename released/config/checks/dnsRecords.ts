export * from "../../../config/checks/dnsRecords";
