import { z } from "zod";
import { textAt } from "../../../base/json";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import type { Site } from "../../../config/sections/settings";
import { UnavailableError } from "../../base/unavailableError";
import type { Administrator } from "../cluster/openAdministrator";
import type { StackContext } from "../context";
import { outputsOf, resourceNameOf } from "../state/resources";
import type { HetznerPlace, ProxmoxPlace } from "./diskIdentity";
import { volumeServer } from "./hetzner";

/** The vendor's ID of the disk with a volume handle. A copy on another Proxmox host has it too: compare with `isHandleOf`. */
export const diskOfHandle = (handle: string): string =>
  handle.includes("/") ? handle.split("/").slice(2).join("/").replace("/", ":") : handle;

export interface AttachedDisk {
  readonly id: string;
  readonly place: ProxmoxPlace | HetznerPlace;
  /** Such as `scsi1`. Hetzner has none: it names a device by its volume. */
  readonly slot?: string;
  readonly detach: () => Promise<unknown>;
}

/** A server or a VM, as its vendor reports it. */
export interface Holder {
  /** Such as `VM 200`. */
  readonly title: string;
  /** Undefined unless the state of this stack has the machine. */
  readonly node: { readonly name: string; readonly address: string } | undefined;
  readonly isOff: boolean;
  readonly disks: readonly AttachedDisk[];
}

export type VendorContext = Pick<StackContext, "hetzner" | "proxmox" | "administrator">;

function nodeOf({ resources, nodes }: Administrator, type: string, id?: number): Holder["node"] {
  const machine = resources.find((resource) => resource.type === type && resource.id === `${id}`);
  const node = resources.find(
    (resource) => resource.type === resourceType.talosNode && resource.urn === machine?.parent,
  );
  if (machine === undefined || node === undefined) return undefined;
  const name = resourceNameOf(machine);
  // The owner's code can add a node.
  return (
    nodes.find((deployed) => deployed.name === name) ?? {
      name,
      address: textAt(outputsOf(node), "address"),
    }
  );
}

async function servers({ hetzner, administrator }: VendorContext): Promise<readonly Holder[]> {
  const stack = await administrator();
  const withId = z.object({ id: z.number() });
  const volumes = await hetzner.list("volumes", withId.and(volumeServer));
  const all = await hetzner.list(
    "servers",
    withId.extend({ name: z.string(), status: z.string() }),
  );
  return all.map((server) => ({
    title: `the server ${server.name}`,
    node: nodeOf(stack, resourceType.server, server.id),
    isOff: server.status === "off",
    disks: volumes
      .filter((volume) => volume.server === server.id)
      .map(({ id }) => ({
        id: `${id}`,
        place: { id },
        detach: () => hetzner.request("POST", `volumes/${id}/actions/detach`),
      })),
  }));
}

async function vms({ proxmox, administrator }: VendorContext): Promise<readonly Holder[]> {
  const stack = await administrator();
  // The list of guests would be empty.
  if (!(await proxmox.privileges())?.includes("VM.Audit"))
    throw new UnavailableError(
      "hybrid:proxmoxApiToken cannot list the VMs",
      "hybrid doctor --only proxmox",
    );
  const holders: Holder[] = [];
  const resources = await proxmox.resources();
  const hasSeveralHosts = resources.filter(({ type }) => type === "node").length > 1;
  const sharedByHost = new Map<string, readonly string[]>();
  for (const guest of resources.filter(({ type }) => type === "qemu")) {
    const known = nodeOf(stack, resourceType.homeVm, guest.vmid);
    // Another guest can get the ID of a deleted VM.
    const node = (guest.name ?? known?.name) === known?.name ? known : undefined;
    if (guest.status === "unknown" && node === undefined) continue;
    const [host, slots] = [guest.node, await proxmox.scsiDisks(guest)];
    if (hasSeveralHosts && !sharedByHost.has(host))
      sharedByHost.set(host, await proxmox.sharedDatastores(host));
    const shared = sharedByHost.get(host) ?? [];
    const disks = Object.entries(slots).map(([slot, id]) => ({
      id,
      place: { volid: id, host, isShared: shared.includes(id.replace(/:.*/, "")) },
      slot,
      detach: () => proxmox.unlinkDisk(guest, slot),
    }));
    holders.push({ title: `VM ${guest.vmid}`, node, isOff: guest.status === "stopped", disks });
  }
  return holders;
}

/** All machines of a vendor's account, with their disks. @throws UnavailableError */
export const holdersAt = (context: VendorContext, site: Site): Promise<readonly Holder[]> =>
  site === "vps" ? servers(context) : vms(context);
