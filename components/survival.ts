/** The path and name in release 0.1.0. */
export { failureImpactSummary as survivalSummary } from "../config/planning/failureImpact";
