import { upgradeVariable } from "../../../config/run/repairRun";
import { shellWord } from "../../../base/shell";
import type { NodeContext } from "../../deploy/nodes/context";
import {
  afterRestart,
  awaitHealthy,
  configurationUrn,
  waitForNodes,
} from "../../deploy/nodes/health";
import { pulumiOf } from "../../deploy/nodes/programs";
import { runningVersions } from "../../deploy/nodes/runningVersions";
import { partNames, type UpgradeStep } from "../../deploy/nodes/upgradeSteps";

/**
 * Changes one part in the machine config of one node. Pulumi applies it, so the state always has what
 * the node has, and control planes pass their gate. The policy pack has judged the preview of the result.
 */
export async function upgradeKubernetes(
  context: NodeContext,
  { node, part, to, held }: UpgradeStep,
): Promise<void> {
  await awaitHealthy(context, node);
  const args = ["up", "--yes", "--skip-preview", "--target", configurationUrn(context, node)];
  const variables = { [upgradeVariable]: JSON.stringify(held) };
  await pulumiOf(context, { variables }).runOrFail(args);
  const otherVersions = async (): Promise<readonly string[]> => {
    const running = (await runningVersions(context)).find(
      (candidate) => candidate.node.name === node,
    );
    const versions = [...new Set(running?.versions[part])].join(" and ");
    return versions === to ? [] : [`expected ${to}, got ${versions || "no version"}`];
  };
  await waitForNodes(context, `the ${partNames[part]} of ${node}`, otherVersions, afterRestart);
}

/** How to return the part to its previous version. */
export function kubernetesRollback(
  context: NodeContext,
  { node, part, from, held }: UpgradeStep,
): readonly string[] {
  const versions = shellWord(JSON.stringify({ ...held, [part]: from }));
  const urn = shellWord(configurationUrn(context, node));
  return [`  ${upgradeVariable}=${versions} pulumi up --stack ${context.stack} --target ${urn}`];
}
