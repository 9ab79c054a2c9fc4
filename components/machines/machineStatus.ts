import { connect } from "node:net";
import * as proxmox from "@bpg/pulumi-proxmoxve";
import * as hcloud from "@pulumi/hcloud";
import * as pulumi from "@pulumi/pulumi";
import { deployedStack } from "../../config/deployedStack";
import { messageOf } from "../../config/messageOf";
import type { DeployedNode } from "../../config/planning/deployedNodes";
import { replacedNode } from "../../config/replaceRun";
import type { Settings } from "../../config/schema";
import { simulatedVariable } from "../../config/simulatedRun";
import { hasSite } from "../../config/planning/topology";

const connectMilliseconds = 3_000;

/** Warnings about the servers of these nodes that are off. */
export const serverWarnings = (
  nodes: readonly DeployedNode[],
  servers: readonly { readonly name: string; readonly status: string }[],
): readonly string[] =>
  servers
    .filter(({ name, status }) => status === "off" && nodes.some((node) => node.name === name))
    .map(
      ({ name }) =>
        `${name}: the server is switched off, and 'pulumi up' does not start it. Fix: hcloud server poweron ${name}`,
    );

/** Warnings about the VMs of these nodes that are stopped, or on another Proxmox node than the stack file's. */
export const vmWarnings = (
  nodes: readonly DeployedNode[],
  vms: readonly { readonly vmId: number; readonly nodeName: string; readonly status?: string }[],
  { proxmoxNode, stack }: { readonly proxmoxNode: string; readonly stack: string },
): readonly string[] =>
  nodes.flatMap((node) => {
    const vm = node.site === "home" ? vms.find(({ vmId }) => vmId === node.vmId) : undefined;
    if (node.site !== "home" || vm === undefined) return [];
    const { vmId, nodeName, status } = vm;
    const refresh = nodeName === node.host ? "" : `run 'pulumi refresh --stack ${stack}'. Then `;
    return [
      status === "stopped" &&
        `${node.name}: the VM is switched off. Fix: run 'qm start ${vmId}' on ${nodeName}, or add --refresh to 'pulumi up', which then starts it`,
      nodeName !== proxmoxNode &&
        `${node.name}: the VM is on ${nodeName}, and cannot attach volumes of ${proxmoxNode}. ` +
          `Fix: ${refresh}migrate it back, or move all VMs (docs/runbooks/move-vms.md#another-proxmox-host)`,
    ].filter((warning) => warning !== false);
  });

/** The provider has no timeout, and would wait for minutes for a host that is down. */
export function checkConnection(endpoint: string): Promise<void> {
  const { hostname, port } = new URL(endpoint);
  const host = hostname.replace(/^\[(.*)\]$/, "$1");
  return new Promise<void>((resolve, reject) => {
    const socket = connect({ host, port: Number(port || 443), timeout: connectMilliseconds });
    socket.on("connect", () => {
      socket.destroy();
      resolve();
    });
    socket.on("timeout", () => socket.destroy(new Error(`${endpoint} does not respond`)));
    socket.on("error", reject);
  });
}

/**
 * Warns of servers and VMs that are off. Without a refresh, the engine does not see them. A vendor that does
 * not respond stops no run: one with `--target` must work while a site is down.
 */
export async function reportMachineStatus(
  settings: Settings,
  parent: pulumi.Resource,
): Promise<void> {
  const { cluster, sites } = settings;
  // A site that has lost its last node has no provider.
  const nodes = (await deployedStack()).nodes.filter(
    ({ name, site }) => name !== replacedNode() && hasSite(settings, site),
  );
  const ask = {
    vps: async () => {
      const withSelector = `hybrid.cluster/cluster=${cluster.name}`;
      return serverWarnings(nodes, (await hcloud.getServers({ withSelector }, { parent })).servers);
    },
    home: async () => {
      const { endpoint, node: proxmoxNode } = sites.home.proxmox;
      if (process.env[simulatedVariable] === undefined) await checkConnection(endpoint);
      const { vms } = await proxmox.getVmsLegacy({ tags: [cluster.name] }, { parent });
      return vmWarnings(nodes, vms, { proxmoxNode, stack: pulumi.getStack() });
    },
  };
  await Promise.all(
    [...new Set(nodes.map(({ site }) => site))].map(async (site) => {
      const warnings = await ask[site]().catch((error: unknown) => [
        `hybrid:sites.${site}: cannot check whether its nodes are switched on: ${messageOf(error)}. Fix: docs/runbooks/lost-nodes.md`,
      ]);
      for (const warning of warnings) await pulumi.log.warn(warning);
    }),
  );
}
