export * from "../../../config/checks/dnsDatabase";
