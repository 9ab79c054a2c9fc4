export * from "../../../../config/planning/zones/names";
