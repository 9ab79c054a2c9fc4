export * from "../../../config/planning/failureImpact";
