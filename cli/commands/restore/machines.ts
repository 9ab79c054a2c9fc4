import type { Connection } from "../../../components/kubernetes/connection";
import { recoveryVariable } from "../../../config/keys/recoveryRun";
import { resourceType } from "../../../config/resourceTypes";
import { valueAt } from "../../../config/values";
import type { Plan, PlannedResource } from "../../deploy/guard/plan";
import { adoptOrphans } from "../../deploy/recovery/orphans";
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
  const [type = "", parent = ""] = (urn.split("::")[2] ?? "").split("$").toReversed();
  if (type === resourceType.stack || containers.includes(type)) return true;
  if (/^pulumi:providers:(hcloud|proxmoxve)$/.test(type)) return true;
  return containers.includes(parent) && /^(hcloud|proxmoxve|talos|random):/.test(type);
}

/** Previews the whole program with the policy pack. @param isGuarded false if the state has only keys */
export async function checkedPlan(run: RestoreRun, isGuarded: boolean): Promise<Plan> {
  let preview = await previewDeployment(run);
  if (await refreshMovedVms(run, preview)) preview = await previewDeployment(run);
  const { plan, report } = preview;
  if (plan === undefined) throw new Error(`${report}\nThe preview failed.`);
  const guard = guardPlan(run.directory, plan, new Date().toISOString());
  if (isGuarded && guard.isRefused) throw new Error(guard.text);
  return plan;
}

/** Creates the missing machines, and lets them join. @returns whether there was anything to do */
export async function createMachines(run: RestoreRun, plan: Plan): Promise<boolean> {
  const { progress, interruption } = run;
  const resources = plan.resources.filter(
    (resource) => isOfMachines(resource) && resource.action !== "delete",
  );
  if (resources.every(({ action }) => action === "same")) return false;
  interruption.throwIfAborted();
  const args = [
    "up",
    "--yes",
    "--skip-preview",
    ...resources.flatMap(({ urn }) => ["--target", urn]),
  ];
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
      !urn.split("::")[2]?.startsWith("hybrid:")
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
