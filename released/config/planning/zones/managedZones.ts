export * from "../../../../config/planning/zones/managedZones";
