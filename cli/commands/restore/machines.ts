import type { Connection } from "../../../components/shared/kubernetes/connection";
import { recoveryVariable } from "../../../config/run/recoveryRun";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { typesOfUrn } from "../../../base/pulumi/urn";
import { valueAt } from "../../../base/values";
import { isReplacedOrDeleted, type Plan, type PlannedResource } from "../../deploy/guard/plan";
import { refuseSoldOutChanges } from "../../deploy/nodes/newMachines";
import { adoptOrphans } from "../../deploy/recovery/orphans";
import { canAsk } from "../../deploy/up/context";
import { guardPlan } from "../../deploy/up/guard";
import { previewDeployment, refreshMovedVms } from "../../deploy/up/preview";
import { engineFailure, runEngine } from "../../stack/state/runEngine";
import type { RestoreRun } from "./context";

const containers: readonly string[] = [
  resourceType.hybridCluster,
  resourceType.talosNode,
  resourceType.persistentAuth,
];

/** Whether a resource is needed until the nodes have joined. None of them needs the Kubernetes API. */
function isOfMachines({ urn }: Pick<PlannedResource, "urn">): boolean {
  const [type = "", parent = ""] = typesOfUrn(urn).split("$").toReversed();
  if (type === resourceType.stack || containers.includes(type)) return true;
  if (/^pulumi:providers:(hcloud|proxmoxve)$/.test(type)) return true;
  return containers.includes(parent) && /^(hcloud|proxmoxve|talos|random):/.test(type);
}

/**
 * Previews the whole program with the policy pack, and names the findings. None of them stops a restore.
 *
 * @param isGuarded false if the state has only keys
 */
export async function checkedPlan(run: RestoreRun, isGuarded: boolean): Promise<Plan> {
  let preview = await previewDeployment(run);
  if (await refreshMovedVms(run, preview)) preview = await previewDeployment(run);
  const { plan, report } = preview;
  if (plan === undefined) throw new Error(`${report}\nThe preview failed.`);
  for (const finding of preview.passedFindings)
    run.progress.say(`warning: this finding stops 'hybrid up', and not the restore: ${finding}`);
  await refuseSoldOutChanges(run, plan);
  if (isGuarded) await guardRestore(run, plan);
  return plan;
}

/** A removal needs an answer or an override, as in `hybrid up`, which refuses to run until the restore has ended. */
export async function guardRestore(run: RestoreRun, plan: Plan): Promise<void> {
  const judge = (asks: boolean) =>
    guardPlan(run.directory, plan, new Date().toISOString(), asks, "hybrid restore");
  if (!judge(false).isRefused) return;
  const { isRefused, text, question } = judge(canAsk(run));
  if (isRefused) throw new Error(text);
  await run.terminal.requireConsent(`${question} this to the stack ${run.stack}?`, run.consent);
}

type IsDue = (resource: PlannedResource) => boolean;

/** @param silent the nodes that cannot take their machine configs */
const dueWithout =
  (silent: readonly string[]): IsDue =>
  (resource) => {
    const { type, name, action } = resource;
    const isUnreachable = type === resourceType.configurationApply && silent.includes(name);
    return isOfMachines(resource) && action !== "delete" && !isUnreachable;
  };

/**
 * The options that limit a deployment to the machines. With `--target`, the engine fails at each pending deletion that
 * depends on a target. A deletion can need the Kubernetes API, so `--exclude` leaves it to a later deployment.
 */
function machineScope({ resources }: Plan, isDue: IsDue): readonly string[] {
  const others = resources.filter((resource) => !isDue(resource));
  if (!others.some(isReplacedOrDeleted))
    return resources.filter(isDue).flatMap(({ urn }) => ["--target", urn]);
  // The patterns also match the objects that a preview without a cluster does not show.
  const urns = others.filter(({ type }) => !type.startsWith("kubernetes:")).map(({ urn }) => urn);
  const patterns = ["urn:pulumi:*::*::kubernetes:**", "**$kubernetes:**"];
  return [...patterns, ...urns].flatMap((urn) => ["--exclude", urn]);
}

/**
 * Creates the missing machines, and lets them join.
 *
 * @param silent the surviving nodes that do not respond
 * @returns whether there was anything to do
 */
export async function createMachines(
  run: RestoreRun,
  plan: Plan,
  silent: readonly string[] = [],
): Promise<boolean> {
  const { progress, interruption } = run;
  const isDue = dueWithout(silent);
  if (plan.resources.filter(isDue).every(({ action }) => action === "same")) return false;
  interruption.throwIfAborted();
  const args = ["up", "--yes", "--skip-preview", ...machineScope(plan, isDue)];
  const result = await progress.phase("creating the machines", () => runEngine(run, args));
  if (result.code !== 0) throw new Error(engineFailure("up", result, run));
  return true;
}

/** Imports what the vendors have and the state lacks, as `hybrid recover` does. */
export async function importOrphans(run: RestoreRun, unfinished: readonly string[]): Promise<void> {
  const { hetzner, progress } = run;
  const pulumi = run.pulumi.with({
    env: { ...process.env, [recoveryVariable]: "true" },
    interrupts: "program",
  });
  const { problems } = await progress.phase("looking for resources that the state lacks", () =>
    adoptOrphans(pulumi, hetzner.findId, { unfinished }),
  );
  if (problems.length > 0) throw new Error(problems.join("\n"));
}

/**
 * Helm refuses the name of a release that a killed run has installed, and that the state lacks. Without its record,
 * the next installation adopts its objects.
 */
export async function forgetUnknownReleases(
  cluster: Pick<Connection, "ask">,
  { resources }: Plan,
): Promise<void> {
  for (const { type, action, urn, after } of resources) {
    // The owner's code can have releases in other clusters.
    if (
      type !== resourceType.release ||
      action !== "create" ||
      !typesOfUrn(urn).startsWith("hybrid:")
    )
      continue;
    const [name, namespace] = ["name", "namespace"].map((key) => valueAt(after?.inputs, key));
    if (typeof name !== "string" || typeof namespace !== "string") continue;
    const selector = encodeURIComponent(`owner=helm,name=${name}`);
    await cluster.ask({
      method: "DELETE",
      path: `/api/v1/namespaces/${namespace}/secrets?labelSelector=${selector}`,
    });
  }
}
