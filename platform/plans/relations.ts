import type { Feature } from "./feature";

/** What `needs` and `role` of a feature mean for the core. */
interface Relations {
  /** They must be on, and it follows them. */
  readonly needs: readonly Feature[];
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
    isImplied: role === "implied provider" || role === "guard",
    precedesRequesters: role !== undefined,
    readsPlans: role === "guard",
  };
}
