export * from "../../../../config/file/zoneFile";
