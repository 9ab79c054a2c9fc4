import * as pulumi from "@pulumi/pulumi";
import { resourceType } from "../../base/pulumi/resourceTypes";
import { deployedResources } from "../../base/pulumi/stackState";
import { nodeChanges } from "../../config/deployed/changes/nodeChanges";
import { deployedNodes } from "../../config/deployed/state/nodes";
import { allNodes } from "../../config/model/nodes/allNodes";
import { lateValues, throwProblems } from "../../config/problems/inCode";
import { isError } from "../../config/problems/problem";
import { asGuardRefusal, guardRun } from "../../config/problems/refusal";
import { namingWorkers } from "../../config/problems/workerPaths";
import { handOver } from "../../config/run/handOver";
import { replacedNode } from "../../config/run/replaceRun";
import type { NodeSettings, Settings } from "../../config/sections/settings";
import type { WrittenNode } from "../../config/settingsInCode";
import { workerOfRun } from "../../config/writtenArguments";
import { requireArguments } from "../shared/run/arguments";
import { claimNames } from "../shared/run/claimedNames";
import { addWorker } from "./workerChecks";

/** A worker that is not in the settings of its cluster. */
export interface Worker<Args> {
  /** A HybridCluster. It is the default parent. */
  readonly cluster: pulumi.Resource & {
    readonly settings: Settings;
    readonly workerArgs: (node: NodeSettings, address: () => pulumi.Output<string>) => Args;
  };
  /** As an entry of `nodes`. */
  readonly node: WrittenNode & { readonly role: "worker" };
}

/** @throws ConfigError if the running machine of the last added worker cannot take its entry */
async function rejectChanges(settings: Settings): Promise<void> {
  const nodes = [...allNodes(settings)];
  const deployed = deployedNodes(await deployedResources());
  if (replacedNode() === nodes.at(-1)?.name) return;
  const changes = nodeChanges({ ...settings, nodes }, deployed)
    .filter(isError)
    .filter(({ path }) => path.startsWith(`nodes[${nodes.length - 1}]`));
  throwProblems(changes.map((change) => namingWorkers(settings, change)));
}

/** Checks a worker as an entry of `nodes`, and against the state. @returns the arguments of its TalosNode */
export function checkedWorkerArgs<Args>(
  args: Worker<Args>,
  address: () => pulumi.Output<string>,
): Args {
  requireArguments("TalosNode", args, ["cluster", "node"]);
  const { cluster } = args;
  const written = workerOfRun(args.node);
  throwProblems(lateValues(written, ["node"]));
  handOver()?.workers.push(written);
  const { settings, node } = addWorker(cluster.settings, written);
  claimNames("node", [node.name]);
  void guardRun(rejectChanges(settings).catch(asGuardRefusal));
  return cluster.workerArgs(node, address);
}

/** Below another parent, it still has the providers of its cluster. */
export function workerOptions(
  cluster: pulumi.Resource,
  opts: pulumi.ComponentResourceOptions | undefined,
): pulumi.ComponentResourceOptions {
  const providers = [resourceType.server, resourceType.homeVm].flatMap(
    (type) => cluster.getProvider(type) ?? [],
  );
  return pulumi.mergeOptions({ parent: cluster, providers }, opts);
}

/** Why the schematic of a worker differs from that of its site. The policy pack reads this of other nodes in the settings. */
export function schematicInputs(node: NodeSettings): pulumi.Inputs {
  if (node.site === "vps") return {};
  return {
    ...(node.extensions !== undefined && { hasOwnSchematic: true }),
    ...(node.gpu?.driverBranch === "lts" && { hasLtsDriver: true }),
  };
}
