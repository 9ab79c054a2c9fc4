import type { MigrationStep, ResourceChange, StoredResource } from "./step";
import { retainAppNamespaces } from "./steps/retainAppNamespaces";
import { retainExternalPolicies } from "./steps/retainExternalPolicies";
import { retainGatewayClassPatch } from "./steps/retainGatewayClassPatch";

/** All steps. None depends on another. */
export const steps: readonly MigrationStep[] = [
  retainAppNamespaces,
  retainGatewayClassPatch,
  retainExternalPolicies,
];

/** Environment variable of a Pulumi run whose command runs the steps itself. The program then exports no state for them. */
export const migratesVariable = "HYBRID_MIGRATES";

/** The steps that would change a state. */
export const dueSteps = (resources: readonly StoredResource[]): readonly MigrationStep[] =>
  steps.filter((step) => step.changes(resources).size > 0);

/** Such as `keep …, and to leave …`. */
export const titlesOf = (due: readonly MigrationStep[]): string =>
  due.map(({ title }) => title).join(", and to ");

/** What all steps change in a state, by URN. */
export function dueChanges(
  resources: readonly StoredResource[],
): ReadonlyMap<string, ResourceChange> {
  const all = new Map<string, ResourceChange>();
  for (const [urn, change] of steps.flatMap((step) => [...step.changes(resources)]))
    all.set(urn, { ...all.get(urn), ...change });
  return all;
}
