import { upgradeVariable } from "../../../config/upgradeRun";
import { awaitHealthy, configurationUrn, waitFor } from "../../deploy/nodes/health";
import { pulumiOf } from "../../deploy/nodes/programs";
import type { Stack } from "../../stack/cluster/administrator";
import { shellWord } from "../../base/terminal/shell";
import { runningVersions } from "../../deploy/nodes/runningVersions";
import { partNames, type Step } from "../../deploy/nodes/upgradeSteps";

/**
 * Changes one part in the machine config of one node. Pulumi applies it, so the state always has what
 * the node has, and control planes pass their gate. The policy pack has judged the preview of the result.
 */
export async function upgradeKubernetes(
  stack: Stack,
  { node, part, to, held }: Step,
): Promise<void> {
  await awaitHealthy(stack, node);
  const args = ["up", "--yes", "--skip-preview", "--target", configurationUrn(stack, node)];
  const variables = { [upgradeVariable]: JSON.stringify(held) };
  await pulumiOf(stack, { variables }).runOrFail(args);
  await waitFor(stack, `the ${partNames[part]} of ${node}`, async () => {
    const running = (await runningVersions(stack)).find((one) => one.node.name === node);
    const versions = [...new Set(running?.versions[part])].join(" and ");
    return versions === to ? [] : [`expected ${to}, got ${versions || "no version"}`];
  });
}

/** How to return the part to its previous version. */
export function kubernetesRollback(
  stack: Stack,
  { node, part, from, held }: Step,
): readonly string[] {
  const versions = shellWord(JSON.stringify({ ...held, [part]: from }));
  const urn = shellWord(configurationUrn(stack, node));
  return [`  ${upgradeVariable}=${versions} pulumi up --stack ${stack.name} --target ${urn}`];
}
