export * from "../../../config/checks/dns/provider";
