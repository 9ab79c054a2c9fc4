import type { PulumiCli } from "../../../base/pulumi/cli";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { checksumOf } from "../../base/files/checksum";
import { without } from "../../deploy/removal/stateEdits";
import {
  fatesOf,
  isAt,
  isOfProgram,
  referenceOf,
  resourceNameOf,
  type Resource,
} from "../../stack/state/resources";
import type { Views } from "./vendors";
import { isListed, type Verdict } from "./verdict";

/** Tells a lost resource from its successor, which can have the same URN and ID. */
export const fingerprintOf = (resource: Resource): string =>
  checksumOf(`${referenceOf(resource)} ${resource.created ?? ""}`).slice(0, 16);

/** The resources that the state must forget, so that a deployment creates them. @param resources of the decrypted state */
export function lostResourcesOf(
  resources: readonly Resource[],
  { nodes, replacedSites, isNewCluster }: Pick<Verdict, "nodes" | "replacedSites" | "isNewCluster">,
  views: Views,
): readonly Resource[] {
  const lost = nodes.filter(({ fate }) => fate === "lost");
  const parents = resources
    .filter(
      (node) =>
        node.type === resourceType.talosNode &&
        lost.some(({ name }) => name === resourceNameOf(node)),
    )
    .map(({ urn }) => urn);
  const providers = resources
    .filter(
      (resource) => isOfProgram(resource) && replacedSites.some((site) => isAt(site, resource)),
    )
    .flatMap(({ provider }) => provider ?? []);
  const content = new Set(isNewCluster ? fatesOf(resources).inCluster : []);
  const outliveMachine: readonly string[] = [resourceType.primaryIp, resourceType.pciMapping];
  return resources.filter((resource) => {
    const { type, parent = "", provider = "" } = resource;
    if (
      content.has(resource) ||
      providers.includes(provider) ||
      providers.includes(referenceOf(resource))
    )
      return true;
    if (!isOfProgram(resource)) return false;
    if (views.vps?.objects[type] !== undefined) return !isListed(views, resource);
    // It may have been on the same disk. A download overwrites one that is left.
    if (type === resourceType.homeImage) return lost.some(({ site }) => site === "home");
    return parents.includes(parent) && !outliveMachine.includes(type);
  });
}

/** Removes resources from the state, unless an earlier run has done so. */
export async function forgetLost(
  pulumi: PulumiCli,
  fingerprints: readonly string[],
): Promise<void> {
  const state = await pulumi.state();
  const lost = state.deployment.resources.filter((resource) =>
    fingerprints.includes(fingerprintOf(resource)),
  );
  if (lost.length > 0) await pulumi.importState(without(state, lost));
}
