import { chownSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { HetznerCloud } from "../../../../simulation/hetzner/cloud";
import { firewallsOf } from "../../../../simulation/hetzner/firewalls";
import { hetznerMachines } from "../../../../simulation/hetzner/machines";
import type { Machine } from "../../../../simulation/machine";
import { proxmoxMachines } from "../../../../simulation/proxmox/machines";
import { seconds } from "../../grounds/daemons/command";
import { firewall, ip, nft } from "../../grounds/daemons/mesh/network";
import type { TalosCluster } from "../talosCluster/cluster";
import type { TalosContainer } from "../talosCluster/node";
import { joinOverlay } from "./overlay";
import { isVps } from "./shape";

/* What Hetzner and Proxmox would do. */

export const machineOf = ({ lab }: TalosCluster, node: TalosContainer): Machine | undefined =>
  (isVps(node) ? hetznerMachines : proxmoxMachines)(lab.world)
    .machines()
    .find(({ name, isPoweredOn }) => name === node.name && isPoweredOn);

/** The node boots with a new key, and with an id that sorts after its earlier ones: peers prefer the first. */
export function renewIdentity({ directory, rootId, name }: TalosContainer): void {
  const file = `${directory}/system/state/node-identity.yaml`;
  writeFileSync(file, `nodeId: id${Date.now()}${name.replaceAll("-", "")}\n`);
  chownSync(file, rootId, rootId);
  rmSync(`${directory}/system/state/kubespan-identity.yaml`, { force: true });
}

function emptyDisk({ directory }: TalosContainer): void {
  for (const folder of ["system/state", "var", "etc/cni/net.d", "etc/kubernetes"]) {
    for (const name of readdirSync(`${directory}/${folder}`)) {
      if (["console.log", "libexec", "manifests"].includes(name)) continue;
      rmSync(`${directory}/${folder}/${name}`, { recursive: true });
    }
  }
}

export async function boot({ nodes }: TalosCluster, node: TalosContainer): Promise<void> {
  const peers = nodes.filter(({ isRunning }) => isRunning);
  await node.start();
  // A connection that is older than its tunnel lowers the path MTU. The kernel then fragments single packets of
  // wireguard-go, but refuses its batches.
  await ip(node.name, "link set kubespan gso_max_segs 1");
  await joinOverlay(node, peers);
}

/** Boots each node with an empty disk once its vendor runs a new machine. A server has the firewall that was deployed with it. */
export async function bootNewMachines(
  cluster: TalosCluster,
  nodes: readonly TalosContainer[],
): Promise<void> {
  const cloud = new HetznerCloud(cluster.lab.world);
  const waiting = new Map(nodes.map((node) => [node, machineOf(cluster, node)?.id]));
  while (waiting.size > 0) {
    await seconds(1);
    for (const [node, formerId] of waiting) {
      const machine = machineOf(cluster, node);
      if (machine === undefined || machine.id === formerId) continue;
      node.address = machine.addresses[0] ?? "";
      for (const { id } of cloud.all("server").filter(({ name }) => name === node.name)) {
        const rules = firewallsOf(cloud, id).flatMap((one) => one.rules);
        await nft("internet", firewall(node.name, rules));
      }
      emptyDisk(node);
      renewIdentity(node);
      await boot(cluster, node);
      waiting.delete(node);
    }
  }
}
