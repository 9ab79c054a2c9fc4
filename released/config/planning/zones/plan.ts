export * from "../../../../config/model/dns/plan";
