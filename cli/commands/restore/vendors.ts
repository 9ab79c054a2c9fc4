import { z } from "zod";
import { datastoresByClass } from "../../../components/platform/proxmoxCsiValues";
import { messageOf } from "../../../config/base/messageOf";
import { hasAccountAt } from "../../../config/model/nodes/topology";
import { resourceType } from "../../../config/base/pulumi/resourceTypes";
import type { Site } from "../../../config/sections/settings";
import { type Accounts, accountsOf } from "../../deploy/removal/accounts";
import { proxmoxTokenFault } from "../../deploy/removal/proxmox";
import type { Resource } from "../../stack/state/resources";
import type { ClusterResource } from "../../stack/vendors/proxmox";
import type { RestoreRun } from "./context";
import { askMachines, type MachineView } from "./ownMachines";

const named = z.object({ id: z.number(), name: z.string() });
const volumeSchema = named.extend({ size: z.number(), location: z.object({ name: z.string() }) });

/** The objects of a Hetzner project. */
export interface HetznerView {
  /** Whether the token is that of the state. */
  readonly isSameAccount: boolean;
  /** By the type of their resources. */
  readonly objects: Readonly<Record<string, readonly z.infer<typeof named>[]>>;
  readonly volumes: readonly z.infer<typeof volumeSchema>[];
}

export interface HomeDisk {
  readonly volid: string;
  /** In bytes. */
  readonly size: number;
  readonly isShared: boolean;
  readonly host: string;
}

/** The objects of a Proxmox cluster. */
export interface ProxmoxView {
  readonly isSameAccount: boolean;
  readonly guests: readonly ClusterResource[];
  /** One on a shared datastore is listed for each host. */
  readonly disks: readonly HomeDisk[];
  /** Hosts and datastores whose disks are unknown. */
  readonly unlisted: readonly string[];
}

/** A site is absent if it has no servers or VMs, or its vendor has not answered. */
export interface Views {
  readonly vps?: HetznerView | undefined;
  readonly home?: ProxmoxView | undefined;
  readonly machines?: readonly MachineView[];
  /** Why a vendor has not answered. */
  readonly silence: Readonly<Partial<Record<Site, string>>>;
}

const collections = [
  [resourceType.server, "servers"],
  [resourceType.primaryIp, "primary_ips"],
  [resourceType.firewall, "firewalls"],
  ["hcloud:index/placementGroup:PlacementGroup", "placement_groups"],
] as const;

async function askHetzner({ hetzner }: RestoreRun, { vps }: Accounts): Promise<HetznerView> {
  const token = await hetzner.token();
  const lists = collections.map(
    async ([type, key]) => [type, await hetzner.list(key, named)] as const,
  );
  return {
    isSameAccount: (await vps?.client.token())?.trim() === token,
    objects: Object.fromEntries(await Promise.all(lists)),
    volumes: await hetzner.list("volumes", volumeSchema),
  };
}

async function askProxmox(
  { proxmox, settings }: RestoreRun,
  { home }: Accounts,
): Promise<ProxmoxView> {
  const { token } = await proxmox.login();
  // Without its privileges, a token gets empty lists.
  const fault = await proxmoxTokenFault(proxmox);
  if (fault !== undefined) throw new Error(`hybrid:proxmoxApiToken ${fault}`);
  const resources = await proxmox.resources();
  const [disks, unlisted]: [HomeDisk[], string[]] = [[], []];
  for (const { node: host, status } of resources.filter(({ type }) => type === "node")) {
    if (status !== "online") {
      unlisted.push(`the host ${host}`);
      continue;
    }
    const used = Object.values(datastoresByClass(settings.sites.home.proxmox));
    for (const { storage, content, active, shared: isShared } of await proxmox.datastores(host)) {
      if (active && content.includes("images")) {
        const found = await proxmox.disks(host, storage);
        disks.push(...found.map((disk) => ({ ...disk, host, isShared })));
      } else if (used.includes(storage)) unlisted.push(`the datastore ${storage} of ${host}`);
    }
  }
  const guests = resources.filter(({ vmid }) => vmid !== undefined);
  return {
    isSameAccount: (await home?.client.login())?.token.trim() === token,
    guests,
    disks,
    unlisted,
  };
}

/** Asks the vendors, with the tokens of the stack file. @param resources of the decrypted state */
export async function askVendors(run: RestoreRun, resources: readonly Resource[]): Promise<Views> {
  const former = accountsOf(run, resources);
  const silence: Partial<Record<Site, string>> = {};
  const ask = async <View>(
    site: Site,
    read: (context: RestoreRun, accounts: Accounts) => Promise<View>,
  ) => {
    try {
      return hasAccountAt(run.settings, site) ? await read(run, former) : undefined;
    } catch (error) {
      run.interruption.throwIfAborted();
      silence[site] = messageOf(error);
      return undefined;
    }
  };
  const [vps, home, machines] = await Promise.all([
    ask("vps", askHetzner),
    ask("home", askProxmox),
    askMachines(run, resources),
  ]);
  return { vps, home, machines, silence };
}
