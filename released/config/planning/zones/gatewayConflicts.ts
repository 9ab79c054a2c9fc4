export * from "../../../../config/planning/zones/gatewayConflicts";
