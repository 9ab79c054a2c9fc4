export * from "../../../../config/planning/zones/recordValues";
