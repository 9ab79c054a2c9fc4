export * from "../../../../config/file/zoneEntries";
