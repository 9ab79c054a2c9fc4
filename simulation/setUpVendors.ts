import type { Settings } from "../config/sections/settings";
import { allNodes } from "../config/model/nodes/allNodes";
import { HetznerCloud } from "./hetzner/cloud";
import { networkSettings } from "./network/network";
import { setUpOwnMachines } from "./own/machines";
import { setUpProxmox } from "./proxmox/hostsOfStack";
import { changeSetting } from "./settings";
import type { Store } from "./store";

function setUpHetzner(cloud: HetznerCloud, settings: Settings): void {
  const { vps } = settings.sites;
  for (const node of allNodes(settings)) {
    if (node.site !== "vps" || node.primaryIpv4 === undefined) continue;
    const { id, address } = node.primaryIpv4;
    cloud.include("primary_ip", {
      id,
      name: `primary_ip-${id}`,
      labels: {},
      location: node.location ?? vps.location,
      ip: address,
      assigneeId: null,
      // As for an address that Hetzner has created with a server.
      autoDelete: true,
      protection: { delete: false },
    });
  }
  if (vps.image.source === "snapshot" && vps.image.id !== undefined) {
    const created = new Date().toISOString();
    cloud.include("image", { id: vps.image.id, name: "Talos", labels: {}, created, sizeGb: 0.1 });
  }
}

/** Gives the simulated vendors what a stack file expects to exist. The home router gets an admin address. */
export function setUpVendors(world: Store, settings: Settings): void {
  setUpHetzner(new HetznerCloud(world), settings);
  setUpProxmox(world, settings);
  setUpOwnMachines(world, settings);
  const admin = settings.network.adminCidrs.find((cidr) => !cidr.includes(":"));
  if (admin !== undefined) changeSetting(world, networkSettings.homeAddress, admin.split("/")[0]);
}
