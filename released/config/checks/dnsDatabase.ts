export * from "../../../config/checks/dns/database";
