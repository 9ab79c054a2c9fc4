export * from "../../../../config/planning/zones/zoneFile";
