export * from "../../../../config/planning/zones/parseZones";
