import { nodeDocuments } from "../../../components/talosNode/machineConfig/machineDocuments";
import { allNodes } from "../../../config/model/nodes/allNodes";
import type { Json } from "../../../base/json";
import { patchesOf } from "../../../config/deployed/state/nodes";
import { deployedVersions } from "../../../config/deployed/state/versions";
import { clusterMtu } from "../../../config/model/network/mtuChain";
import { needsReboot } from "../../../components/talosNode/gate/restarts";
import type { NodeContext } from "../../deploy/nodes/context";
import { configurationUrn, healthProblems } from "../../deploy/nodes/health";
import { machineOf } from "../../deploy/nodes/machine";
import { soldOut } from "../../deploy/nodes/newMachines";
import { otherChanges } from "../../deploy/nodes/otherChanges";
import { pulumiOf } from "../../deploy/nodes/programs";
import type { UpgradeStep, UpgradeTarget } from "../../deploy/nodes/upgradeSteps";
import { deprecatedApisIn } from "./deprecatedApis";
import { type DrainForecast, forecastDrain, readDrainObjects } from "./drainForecast";
import { onlyNodes } from "./findings";
import { unwrapSecrets } from "../../../base/pulumi/state";

export async function healthRefusals(context: NodeContext): Promise<readonly string[]> {
  const problems = await healthProblems(context);
  if (problems.length === 0) return [];
  return [
    `the cluster is not healthy: ${problems.join("; ")}. ` +
      "Fix: repair it first (docs/runbooks/README.md); scale a broken workload to 0 replicas to upgrade without it",
  ];
}

export async function forecastDrains(
  context: NodeContext,
  steps: readonly UpgradeStep[],
): Promise<readonly DrainForecast[]> {
  const placement = await readDrainObjects(context);
  return steps
    .filter(({ part }) => part === "talos")
    .map(({ node }) => forecastDrain(node, placement));
}

export async function showDeprecatedApis(
  context: NodeContext,
  steps: readonly UpgradeStep[],
): Promise<void> {
  const step = steps.find(({ part }) => part === "apiServer");
  if (step === undefined) return;
  // Each API server knows only the requests that it has served since its start.
  const metrics = await context.cluster.askEach("/metrics");
  const apis = [...new Set(deprecatedApisIn(metrics.join("\n"), step.to))].sort();
  context.progress.say(
    `Deprecated APIs in use since the API servers started:\n  ${apis.join("\n  ") || "none"}\n`,
  );
}

/** Each step of Kubernetes is a Pulumi run for one node. */
export function kubernetesTargets(
  context: NodeContext,
  steps: readonly UpgradeStep[],
): readonly string[] {
  const nodes = new Set(steps.filter(({ part }) => part !== "talos").map(({ node }) => node));
  return [...nodes].flatMap((node) => ["--target", configurationUrn(context, node)]);
}

/** Some other edits of the stack file make a Pulumi run with targets fail. */
export async function otherChangeRefusals(
  context: NodeContext,
  targets: readonly string[],
): Promise<readonly string[]> {
  if (targets.length === 0) return [];
  const { output } = await pulumiOf(context, onlyNodes).run(["preview", ...targets]);
  return otherChanges(context, output);
}

/** The last step also applies another `serverType`, for which it powers the server off. */
export function rescaleRefusals(context: NodeContext): Promise<readonly string[]> {
  const rescaled = context.nodes.filter((node) => {
    const deployed = machineOf(context, node)?.inputs?.["serverType"];
    return node.site === "vps" && deployed !== undefined && deployed !== node.serverType;
  });
  return soldOut(
    context,
    rescaled.map(({ name }) => name),
  );
}

interface PatchEdit {
  readonly before: readonly Json[];
  readonly after: readonly Json[];
}

/** The patches of each deployed node, before and after the upgrade's `pulumi up`. */
export function patchEdits(
  context: NodeContext,
  target: UpgradeTarget,
): ReadonlyMap<string, PatchEdit> {
  const { resources } = context;
  // Without a version in the stack file, the settings have that of a new cluster.
  const cluster = { ...context.settings.cluster, ...deployedVersions(resources), ...target };
  const settings = { ...context.settings, cluster };
  return new Map(
    allNodes(settings).flatMap((node) => {
      const urn = configurationUrn(context, node.name);
      const before = patchesOf(
        unwrapSecrets(resources.find((resource) => resource.urn === urn)?.inputs ?? {}) as Json,
      );
      const after = nodeDocuments(settings, node, clusterMtu(settings.sites)) as readonly Json[];
      return before.length > 0 ? [[node.name, { before, after }] as const] : [];
    }),
  );
}

/** The nodes that Talos 1.13 reboots during that `pulumi up`, such as for their first device. */
export const lastReboots = (context: NodeContext, target: UpgradeTarget): readonly string[] =>
  [...patchEdits(context, target)].flatMap(([name, { before, after }]) =>
    needsReboot(before, after) ? name : [],
  );
