export * from "../../../../config/model/dns/parseZones";
