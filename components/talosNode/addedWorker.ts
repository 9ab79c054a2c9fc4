import * as pulumi from "@pulumi/pulumi";
import { judgeFindings } from "../../config/checks/common/judgeFindings";
import { judgingOfRun } from "../../config/judgingOfRun";
import { cleanArguments } from "../../config/sections/values/cleanForm";
import { formatProblem } from "../../config/problems/configError";
import { textFix } from "../../config/problems/fix";
import { nodeSchema } from "../../config/sections/node";
import { belowNode, deployedNodes } from "../../config/deployed/state/nodes";
import { nodeChanges } from "../../config/deployed/changes/nodeChanges";
import { hasVendor, vendorOf } from "../../config/model/nodes/topology";
import { fixInCode } from "../../config/problems/printedFix";
import { isError, type Problem } from "../../config/problems/problem";
import { asGuardRefusal, guardRun } from "../../config/problems/refusal";
import { keyName, warn } from "../../config/problems/wording";
import { replacedNode } from "../../config/run/replaceRun";
import { resourceType } from "../../base/pulumi/resourceTypes";
import type { NodeSettings, Settings } from "../../config/sections/settings";
import { schemaProblems } from "../../config/checks/input/schemaProblems";
import type { WrittenNode } from "../../config/settingsInCode";
import { lateValues, throwProblems } from "../../config/problems/inCode";
import { deployedResources } from "../../base/pulumi/stackState";
import type { JsonObject } from "../../base/json";
import { requireArguments } from "../shared/run/arguments";
import { claimNames } from "../shared/run/claimedNames";
import { checksWith } from "../../config/checks";
import { validationOf } from "../shared/run/platform";
import { noPlatform } from "../../config/platform";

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

/** The problems of the entry at an index, with the paths of the argument. */
function ofEntry(problems: readonly Problem[], index: number): readonly Problem[] {
  const entry = `nodes[${index}]`;
  const nameOf = (path: string): string =>
    path.startsWith(entry) ? `node${path.slice(entry.length)}` : keyName(path);
  return problems
    .filter(({ path }) => path.startsWith(entry))
    .map(({ path, message, ...others }) => {
      const fix = fixInCode(others.remedy, nameOf);
      const note = (message + fix).includes(entry) ? ` (${entry} is the argument 'node')` : "";
      return { ...others, path, label: nameOf(path), message, ...textFix(fix + note) };
    });
}

/** Checks a worker as an entry of `nodes`, and against the state. @returns the arguments of its TalosNode */
export function checkedWorkerArgs<Args>(
  args: Worker<Args>,
  address: () => pulumi.Output<string>,
): Args {
  requireArguments("TalosNode", args, ["cluster", "node"]);
  const { cluster, node: written } = args;
  const { settings } = cluster;
  const node = parseWorker(written, settings);
  claimNames("node", [node.name]);

  const withWorker = { ...settings, nodes: [...settings.nodes, node] };
  const index = settings.nodes.length;
  const found = ofEntry(
    checksWith(validationOf(settings))
      .flatMap((check) => check(withWorker))
      .filter(isError),
    index,
  );
  const problems = judgeFindings(found, judgingOfRun());
  throwProblems(problems.filter(isError));
  for (const problem of problems) void warn(formatProblem(problem));

  const stateCheck = deployedResources().then((resources) => {
    const deployed = nodesBelowAnyParent(resources);
    if (replacedNode() === node.name) return;
    throwProblems(ofEntry(nodeChanges(withWorker, deployed).filter(isError), index));
  });
  void guardRun(stateCheck.catch(asGuardRefusal));
  return cluster.workerArgs(node, address);
}

/** @throws ConfigError unless it is a valid entry that the cluster can add */
function parseWorker(written: WrittenNode, settings: Settings): NodeSettings {
  throwProblems(lateValues(written, ["node"]));
  const entry = cleanArguments(nodeSchema, written);
  throwProblems(ofEntry(schemaProblems({ nodes: [entry] }, noPlatform), 0));
  const node = nodeSchema.parse(entry);
  // Quorum, ingress and providers follow from the settings.
  if (node.role !== "worker" || !hasVendor(settings, vendorOf(node))) {
    const message = `expected a worker of a vendor that the cluster has, got ${node.name}`;
    throwProblems([
      { path: "nodes", label: "node", message, ...textFix(`move it to ${keyName("nodes")}`) },
    ]);
  }
  return node;
}

/** The nodes of a state. An added worker can have any parent, so each is read as if it were below its cluster. */
function nodesBelowAnyParent(resources: JsonObject): ReturnType<typeof deployedNodes> {
  const entries = Object.entries(resources).map(
    ([urn, resource]) =>
      [urn.replace(`${resourceType.talosNode}$`, () => belowNode), resource] as const,
  );
  return deployedNodes(Object.fromEntries(entries));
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
