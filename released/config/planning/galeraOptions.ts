export * from "../../../config/model/dns/galeraOptions";
