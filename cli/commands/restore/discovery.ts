import { isOwnMachine } from "../../../config/model/nodes/topology";
import { allNodes } from "../../../config/model/nodes/allNodes";
import { removeOldEntries } from "../../deploy/nodes/oldEntries";
import { DiscoveryService } from "../../stack/cluster/discoveryService";
import type { StackContext } from "../../stack/context";
import { resourceNameOf } from "../../stack/state/resources";
import { Machines } from "../../stack/vendors/machines";
import { isMachine } from "./verdict";

/**
 * Deletes the entries of lost nodes from the discovery service, before their new machines exist. So a node that has
 * its new machine needs nothing. The state must have forgotten the lost machines, and imported those of a killed run.
 */
export async function removeLostEntries(
  run: StackContext,
  lostNodes: readonly string[],
): Promise<void> {
  const nodes = allNodes(run.settings);
  // The stack file may have dropped or renamed the lost nodes.
  const example = nodes.find(({ name }) => lostNodes.includes(name)) ?? nodes[0];
  if (lostNodes.length === 0 || example === undefined) return;
  const { resources } = (await run.state.decrypted()).deployment;
  const service = DiscoveryService.of(run, resources, example);
  if (service === undefined) return;
  const nodeNames: string[] = [];
  for (const name of lostNodes) {
    if (resources.some((resource) => isMachine(resource) && resourceNameOf(resource) === name))
      continue;
    const node = nodes.find((candidate) => candidate.name === name);
    if (isOwnMachine(node)) {
      // No vendor lists it. A run on another workstation may have configured it, unless it is in maintenance mode.
      const answer = await new Machines(run, resources).read(node.address);
      if ("cause" in answer || answer.isNode) continue;
    }
    nodeNames.push(name);
  }
  // A single node has no peer to lose.
  if (nodeNames.length > 0)
    await removeOldEntries(run, { service, nodeNames, isOptional: nodes.length === 1 });
}
