export * from "../../../../config/model/dns/managedZones";
