export * from "../../../../config/planning/zones/plan";
