import { FixableError } from "../../../base/fixableError";
import { withKeptVersions } from "../../../platform/apps/deployed/keptVersions";
import { ConfigError } from "../../../config/problems/configError";
import { settingFix } from "../../../config/problems/fix";
import type { JsonObject } from "../../../base/json";
import type { PulumiCli } from "../../../base/pulumi/cli";
import { pendingOperations, type StateResource } from "../../../base/pulumi/state";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { engineFailure, runEngine } from "../../stack/state/runEngine";
import { isRepeated, refreshArguments, withRepeatedUpdates } from "../../stack/state/stateEdits";
import { firstNames } from "../../stack/texts";
import { additionWarnings } from "./additions";
import type { UpContext } from "./context";
import { describeResource, resourcesIn, type Unrecorded } from "./unrecorded";

/** Refreshes the resources whose URNs match. @param fix ends the message of a failure */
export async function refreshTargets(
  context: UpContext,
  title: string,
  urns: readonly string[],
  fix: string,
): Promise<void> {
  const result = await context.progress.phase(title, () =>
    runEngine(context, refreshArguments(urns)),
  );
  if (result.code !== 0) {
    throw new FixableError(
      `${engineFailure("refresh", result, context)}. Nothing was deployed`,
      fix,
    );
  }
}

/** A refresh drops a deleted workload from the state, and with it the version that its application keeps. */
function refuseLostVersions(
  { settings, stack }: UpContext,
  deleted: readonly StateResource[],
): void {
  const { kept } = withKeptVersions(settings.apps, () => deleted as unknown as JsonObject[]);
  const problems = kept.map(({ path, value }) => ({
    path,
    message: `expected the deployed version ${value}, got none; its Deployment was deleted, so the state would forget the version of its data`,
    ...settingFix(path, value),
  }));
  if (problems.length > 0) throw new ConfigError(problems, stack);
}

/** An import takes the lock of the stack, but the export before it does not. */
async function repeatUpdates(pulumi: PulumiCli, urns: readonly string[]): Promise<void> {
  const state = await pulumi.state();
  if (pendingOperations(state).length > 0) {
    throw new FixableError(
      "the state: another command is changing it. Nothing was deployed",
      "wait until it ends, and run this one again",
    );
  }
  await pulumi.importState(withRepeatedUpdates(state, urns));
}

/**
 * Reads the objects that a cancelled run has changed, or with `--refresh` all, so that the plan starts from what the
 * cluster has. Machines are left out: their refresh needs every site.
 */
export async function refreshObjects(
  context: UpContext,
  { changed, deleted }: Unrecorded,
): Promise<void> {
  const { state, settings, progress, refreshes } = context;
  const pulumi = context.pulumi.with({ interrupts: "nobody" });
  const urnsOf = (resources: readonly StateResource[]) => resources.map(({ urn }) => urn);
  const objects = (await state.overview()).deployment.resources.filter(
    ({ custom, type }) => custom && type.startsWith("kubernetes:"),
  );
  // The refresh of a changed release would store new secrets among its values in clear.
  const releases = urnsOf(changed.filter(({ type }) => type === resourceType.release));
  const read = urnsOf(refreshes ? objects : [...changed, ...deleted]).filter(
    (urn) => !releases.includes(urn),
  );
  if (read.length + changed.length === 0) return;
  refuseLostVersions(context, deleted);
  const names = [...changed, ...deleted].map(describeResource);
  if (names.length > 0) {
    progress.say(
      `${firstNames(names)}: the state lacks the last change, as after a cancelled deployment`,
    );
  }
  try {
    if (read.length > 0)
      await refreshTargets(context, "reading the objects of the cluster", read, "hybrid doctor");
  } finally {
    // Even half a refresh erases the trace of a cancelled update, and misses the fields that it has added.
    if (changed.length > 0) await repeatUpdates(pulumi, urnsOf(changed));
  }
  if (refreshes) {
    const others = resourcesIn(await state.overview(), settings.cluster.name).filter(
      (resource) => !isRepeated(resource),
    );
    for (const warning of additionWarnings(others)) progress.say(warning);
  }
}
