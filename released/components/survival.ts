export {
  /** @deprecated Use `failureImpactSummary` of `config/planning/failureImpact`. */
  failureImpactSummary as survivalSummary,
} from "../../config/model/cluster/failureImpact";
