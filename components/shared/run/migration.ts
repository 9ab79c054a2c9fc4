import * as pulumi from "@pulumi/pulumi";
import { isInline } from "../../../base/pulumi/run";
import { RunError } from "../../../base/pulumi/runError";
import { exportedResources } from "../../../base/pulumi/stackState";
import { warn } from "../../../config/problems/wording";
import type { MigrationStep, StoredResource } from "../../../migrations/step";
import { dueChanges, dueSteps, migratesVariable, titlesOf } from "../../../migrations/steps";

/* The engine holds the lock of the stack while the program runs, so only a command can migrate the state. */

const isLeftToCommand = (): boolean => process.env[migratesVariable] === "true";

/** An inline program has no `Pulumi.yaml`, and Pulumi Cloud has several organizations. */
function migrateCommand(): string {
  const organization = pulumi.getOrganization();
  const isShort = organization === "organization" && !isInline();
  const prefix = isShort ? "" : `${organization}/${pulumi.getProject()}/`;
  return `hybrid state migrate --stack ${prefix}${pulumi.getStack()}`;
}

const dueNow = (): readonly MigrationStep[] =>
  dueSteps((exportedResources() ?? []) as unknown as readonly StoredResource[]);

const dueProblem = (): string =>
  `${pulumi.getStack()}: the state must be migrated, to ${titlesOf(dueNow())}`;

/** Whether this is an update of a state that a step would change. An unreadable one is left to `unreadableStateErrors`. */
export const stopsForMigration = (): boolean =>
  !pulumi.runtime.isDryRun() && !isLeftToCommand() && dueNow().length > 0;

/** @throws RunError if the run `stopsForMigration` */
export function requireMigratedState(): void {
  if (stopsForMigration())
    throw new RunError(`${dueProblem()}. Nothing was changed. Fix: ${migrateCommand()}`);
}

/** For a preview that has exported the state, because the program lacks a resource. Only then can the plan differ. */
export function warnOfDueSteps(): void {
  if (isLeftToCommand() || dueNow().length === 0) return;
  void warn(
    `${dueProblem()}. Until then, Pulumi can plan the deletion of what stays, and 'pulumi up' stops. Fix: ${migrateCommand()}`,
  );
}

/** Without an export, a step may be due for each resource that it concerns. @param deleted URNs that the run can delete */
export function unreadableStateErrors(deleted: readonly string[]): readonly string[] {
  const concerned = [...dueChanges(deleted.map((urn) => ({ urn }))).keys()];
  if (concerned.length === 0 || isLeftToCommand() || exportedResources() !== undefined) return [];
  return concerned.map(
    (urn) =>
      `${urn}: this run can delete it. Only the state shows whether its object stays, but 'pulumi stack export' fails. Fix: set PULUMI_BACKEND_URL in the program's process (docs/pulumi/components.md#automation-api)`,
  );
}
