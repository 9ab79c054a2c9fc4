import { visitStorage } from "../../../config/model/cost/storageClaims";
import type { Plan } from "../../../config/model/plans/plan";

export interface PlannedClaim {
  /** The name of the object that claims it; undefined for a chart. */
  readonly owner: string | undefined;
  readonly storageClass: string;
  readonly count: number;
  readonly sizeGb: number | undefined;
}

function claimsIn(kind: string, object: object, owner?: string): readonly PlannedClaim[] {
  const claims: PlannedClaim[] = [];
  visitStorage(kind, object, {
    onClaim: (storageClass, count, sizeGb) => claims.push({ owner, storageClass, count, sizeGb }),
    onHetznerClass: () => undefined,
    // A plan has no unknown values.
    unknowns: {
      known: (read) => ({ value: read() }),
      collectUnknowns: (checks) => {
        for (const check of checks) check();
      },
      unchecked: (statements) => new Error(statements.join("; ")),
    },
  });
  return claims;
}

/** The volumes that the objects and the chart values of a feature claim. */
function claimsOf({
  prerequisites = [],
  objects = [],
  releases = [],
}: Plan): readonly PlannedClaim[] {
  return [
    ...[...prerequisites, ...objects].flatMap((object) =>
      claimsIn(object.kind, object, object.metadata.name),
    ),
    ...releases.flatMap(({ values }) => claimsIn("Release", { values })),
  ];
}

/** Whether the pods of a workload of a feature have a volume. That of a database is named `PostgreSQL <cluster>`. */
export function hasClaim(plan: Plan, name: string): boolean {
  const ofCharts = (plan.releases ?? []).flatMap(({ chart }) => chart.workloads);
  return (
    ofCharts.some((workload) => workload.name === name && workload.claim !== undefined) ||
    claimsOf(plan).some(({ owner }) => name.split(" ").some((word) => word === owner))
  );
}
