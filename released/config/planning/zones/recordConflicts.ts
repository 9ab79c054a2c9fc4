export * from "../../../../config/planning/zones/recordConflicts";
