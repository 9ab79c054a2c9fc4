/* oxlint-disable typescript/no-deprecated -- the only reader of the members of release 0.3.0 */
import type { Feature } from "./feature";
import type { Plan } from "./plan";

/** What `needs` and `role` of a feature mean for the core. */
interface Relations {
  /** They must be on, and it follows them. */
  readonly needs: readonly Feature[];
  /** It switches them on if they are implied, but does not follow them. */
  readonly implies: readonly Feature[];
  readonly isImplied: boolean;
  readonly precedesRequesters: boolean;
  readonly readsPlans: boolean;
}

/** @param written its section. Without one, the result has only the needs of every section */
export function relationsOf(feature: Feature, written?: unknown): Relations {
  const { needs = [], role } = feature;
  const isOn = written !== undefined;
  return {
    needs: needs.flatMap((need) => {
      if (!("when" in need)) return need;
      return isOn && need.when(written) ? need.feature : [];
    }),
    implies: isOn ? (feature.implies?.(written) ?? []) : [],
    isImplied: feature.isImplied ?? (role === "implied provider" || role === "guard"),
    precedesRequesters: feature.precedesRequesters ?? role !== undefined,
    readsPlans: feature.readsPlans ?? role === "guard",
  };
}

/** A plan with its requests under both names: a feature of release 0.3.0 writes and reads `requests`. */
export function withFormerRequests(plan: Plan): Plan {
  if (plan.asks === undefined && plan.requests === undefined) return plan;
  const asks = { ...plan.asks, ...plan.requests };
  return { ...plan, asks, requests: asks };
}
