export * from "../../../../config/planning/zones/zoneEntries";
