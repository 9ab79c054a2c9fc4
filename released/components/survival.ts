export {
  /** @deprecated Use `failureImpactSummary` of `hybrid/config/planning/failureImpact`. */
  failureImpactSummary as survivalSummary,
} from "../../config/model/cluster/failureImpact";
