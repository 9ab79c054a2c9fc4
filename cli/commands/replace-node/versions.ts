import { imageKind } from "../../../components/talosNode/machineConfig/schematic";
import {
  configuredInstaller,
  nodeInstaller,
} from "../../../components/talosNode/machineConfig/installer";
import { deployedVersions, versionKeys } from "../../../config/deployed/state/versions";
import { schematicIdOf, shortSchematic } from "../../../config/model/nodes/schematicId";
import { settingsPlace } from "../../../config/problems/wording";
import type { NodeContext } from "../../deploy/nodes/context";
import { configurationUrn } from "../../deploy/nodes/health";
import { Journal } from "../../deploy/nodes/upgradeJournal";
import type { UpgradeTarget } from "../../deploy/nodes/upgradeSteps";
import type { DeployedNode } from "../../stack/cluster/fromState";
import { unwrapSecrets } from "../../../base/pulumi/state";

/**
 * A new node gets the versions of the stack file, so it would be upgraded without the checks of an upgrade.
 *
 * @param wanted the versions that the stack file names
 */
export async function versionRefusals(
  { cluster, stack, resources }: NodeContext,
  wanted: UpgradeTarget,
): Promise<readonly string[]> {
  if ((await Journal.read(cluster)).progress !== undefined) {
    return [
      `an upgrade is unfinished. Fix: finish it, or run: hybrid upgrade --stack ${stack} --abandon`,
    ];
  }
  const deployed = deployedVersions(resources);
  return versionKeys.flatMap((key) => {
    const [old, version] = [deployed?.[key], wanted[key]];
    if (old === undefined || version === undefined || old === version) return [];
    return (
      `hybrid:cluster.${key}: the cluster runs ${old}, got ${version}. ` +
      `Fix: set ${old} in ${settingsPlace(stack)}, and upgrade after the replacement`
    );
  });
}

/** The policy pack rejects a new node with another schematic than the machine configs of the nodes of its kind. */
export function schematicRefusals(context: NodeContext, node: DeployedNode): readonly string[] {
  const { stack, settings, nodes, resources } = context;
  const wanted = schematicIdOf(nodeInstaller(settings, node));
  const old = nodes
    .filter((otherNode) => otherNode.name !== node.name && imageKind(otherNode) === imageKind(node))
    .map((otherNode) =>
      resources.find(({ urn }) => urn === configurationUrn(context, otherNode.name)),
    )
    .map((configuration) =>
      schematicIdOf(configuredInstaller(unwrapSecrets(configuration?.inputs?.["configPatches"]))),
    )
    .find((id) => id !== "" && id !== wanted);
  if (old === undefined) return [];
  return [
    `hybrid:sites.${node.site}.extensions: the other nodes have the schematic ${shortSchematic(old)}, got ${shortSchematic(wanted)}. ` +
      `Fix: undo that edit of ${settingsPlace(stack)}, and upgrade after the replacement`,
  ];
}
