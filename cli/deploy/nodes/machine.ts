import { imageKind } from "../../../components/talosNode/machineConfig/schematic";
import { resourceNameOf } from "../../stack/cluster/fromState";
import { type Json, objectsAt, textAt } from "../../../base/json";
import { imageSuffix } from "../../../config/model/nodes/proxmoxHosts";
import { isOwnMachine, isVm, vendorOf } from "../../../config/model/nodes/topology";
import type { StateResource } from "../../../base/pulumi/state";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import type { DeployedNode } from "../../stack/cluster/fromState";
import { policyPack } from "../../stack/state/runEngine";
import type { NodeContext } from "./context";

const { server, homeVm, ownMachine } = resourceType;
const typeOf = (node: DeployedNode): string =>
  ({ hetzner: server, proxmox: homeVm, nobody: ownMachine })[vendorOf(node)];

export const machineOf = (
  { resources }: NodeContext,
  node: DeployedNode,
): StateResource | undefined =>
  resources.find(({ urn }) => urn.endsWith(`$${typeOf(node)}::${node.name}`));

/** Tells the old server or VM from the new one; empty if the state has none. A new VM has the same ID. */
export function machineIdentity(context: NodeContext, node: DeployedNode): string {
  const machine = machineOf(context, node);
  const [device] = objectsAt(machine?.outputs as Json | undefined, "networkDevices");
  return textAt(device, "macAddress") || (machine?.id ?? "");
}

/**
 * Options of `pulumi preview` and `pulumi up` that change only this node and its boot image. Such a run
 * needs no Kubernetes API, which the program may reach through this very node.
 */
export function pulumiOptions(
  { settings, directory, resources }: NodeContext,
  node: DeployedNode,
  replaces: boolean,
): readonly string[] {
  const own = (type: string, suffix = ""): string =>
    `**$${resourceType.talosNode}$${type}::${node.name}${suffix}`;
  const shared = (type: string, name = "**"): string =>
    `**${resourceType.hybridCluster}$${type}::${name}`;
  const targets = [
    own(typeOf(node)),
    `**$${resourceType.talosNode}$${resourceType.configurationApply}::${resourceNameOf(resources, node.name)}`,
    ...(isOwnMachine(node) ? [shared(resourceType.schematic, `*-${imageKind(node)}`)] : []),
    ...(isVm(node)
      ? [
          own(resourceType.pciMapping, "-gpu"),
          own(resourceType.haResource),
          own(resourceType.haRule),
          shared(resourceType.schematic),
          // Another host may be down.
          shared(
            resourceType.homeImage,
            `*-image-${imageKind(node)}${imageSuffix(settings, node)}`,
          ),
        ]
      : []),
  ];
  return [
    ...policyPack({ directory }),
    // The server or VM may have been deleted without Pulumi.
    "--refresh",
    "--suppress-outputs",
    ...targets.flatMap((target) => ["--target", target]),
    ...(replaces ? ["--replace", own(typeOf(node)), "--ignore-protect"] : []),
  ];
}
