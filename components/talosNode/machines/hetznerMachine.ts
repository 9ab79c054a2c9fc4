import * as hcloud from "@pulumi/hcloud";
import * as pulumi from "@pulumi/pulumi";
import type { VpsNodeSettings } from "../../../config/sections/settings";
import { siteLabelKey } from "../../../config/names/siteLabel";
import { resourceHook } from "../../shared/run/hooks";
import type { Machine, MachineOptions } from "./machine";
import { ignoredOrderLabels, serverOrderLabels } from "./orderLabels";
import { rejectUnsafeServerUpdate } from "./unsafeUpdates";

/** Settings that a VPS gets from its cluster. */
export interface HetznerMachineArgs {
  readonly clusterName: string;
  readonly location: string;
  /** Image of new servers; a change does not replace existing servers. */
  readonly image: pulumi.Input<string>;
  /** Name of an ISO that new servers boot first; a change does not affect existing servers. */
  readonly iso?: string;
  /** Error of each attempt to create a server, with the fix. */
  readonly creationError?: string;
  readonly firewallId: pulumi.Input<number>;
  readonly placementGroupId: pulumi.Input<number>;
}

interface PublicIpv4 {
  readonly id: pulumi.Input<number>;
  readonly address: pulumi.Output<string>;
}

/** The existing address of the stack file, or a new one that outlives its server. */
function publicIpv4(
  node: VpsNodeSettings,
  { location }: HetznerMachineArgs,
  labels: Record<string, string>,
  parent: pulumi.Resource,
): PublicIpv4 {
  if (node.primaryIpv4 !== undefined) {
    const { id, address } = node.primaryIpv4;
    return { id, address: pulumi.output(address) };
  }
  const primaryIp = new hcloud.PrimaryIp(
    `${node.name}-ipv4`,
    {
      name: node.name,
      type: "ipv4",
      location,
      autoDelete: false,
      deleteProtection: true,
      labels,
    },
    { parent, protect: true },
  );
  return { id: primaryIp.id.apply(Number), address: primaryIp.ipAddress };
}

/** Fails the creation of a server, also in a preview. */
const rejectCreation = (nodeName: string, message: string): pulumi.ResourceHook =>
  resourceHook(
    `${nodeName}-creation`,
    () => {
      throw new Error(message);
    },
    { onDryRun: true },
  );

/** Creates a Hetzner server with its firewall: Talos accepts unauthenticated requests in maintenance mode. */
export function hetznerMachine(
  node: VpsNodeSettings,
  args: HetznerMachineArgs,
  parent: pulumi.Resource,
  opts: MachineOptions,
): Machine {
  const { clusterName, location, image, iso, creationError } = args;
  const { firewallId, placementGroupId } = args;
  const labels = {
    "hybrid.cluster/cluster": clusterName,
    "hybrid.cluster/role": node.role,
    [siteLabelKey]: node.site,
  };
  const ipv4 = publicIpv4(node, args, labels, parent);
  const isControlPlane = node.role === "controlplane";
  const server = new hcloud.Server(
    node.name,
    {
      name: node.name,
      serverType: node.serverType,
      location,
      image,
      ...(iso === undefined ? {} : { iso }),
      firewallIds: [firewallId],
      placementGroupId,
      publicNets: [{ ipv4Enabled: true, ipv4: ipv4.id, ipv6Enabled: false }],
      backups: node.backups,
      // A larger disk would prevent a later change to a smaller server type.
      keepDisk: true,
      shutdownBeforeDeletion: true,
      // Hetzner accepts both or none.
      deleteProtection: isControlPlane,
      rebuildProtection: isControlPlane,
      labels: serverOrderLabels(node).then((ofOrder) => ({ ...labels, ...ofOrder })),
    },
    {
      ...opts,
      hooks: {
        ...opts.hooks,
        ...(creationError !== undefined && {
          beforeCreate: [rejectCreation(node.name, creationError)],
        }),
        // Before the gate waits for the control planes.
        beforeUpdate: [rejectUnsafeServerUpdate(node.name), ...(opts.hooks?.beforeUpdate ?? [])],
      },
      parent,
      protect: isControlPlane || node.localPathGiB > 0,
      // Name and address are unique.
      deleteBeforeReplace: true,
      // Changes of the first three would replace the server, and lose its disk and its old price.
      // Existing servers do not get the ISO, because an installed node that boots it halts.
      ignoreChanges: [
        "image",
        "userData",
        "sshKeys",
        ...(iso === undefined ? [] : ["iso"]),
        ...ignoredOrderLabels(node),
      ],
    },
  );
  return { resource: server, address: ipv4.address, identity: server.id };
}
