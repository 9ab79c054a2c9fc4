import { z } from "zod";
import { datastoresByClass } from "../../../config/model/storage/volumeClasses";
import { messageOf } from "../../../base/messageOf";
import { hasAccountAt } from "../../../config/model/nodes/topology";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import type { Site } from "../../../config/sections/settings";
import { type Accounts, accountsOf } from "../../deploy/removal/accounts";
import { proxmoxTokenFault } from "../../deploy/removal/proxmox";
import type { Resource } from "../../stack/state/resources";
import type { ProxmoxPlace } from "../../stack/vendors/diskIdentity";
import type { ClusterResource, Datastore } from "../../stack/vendors/proxmox";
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

export interface HomeDisk extends ProxmoxPlace {
  /** In bytes. */
  readonly size: number;
}

/** A host that is offline, or one of its datastores. */
export interface UnlistedPlace {
  readonly host: string;
  readonly datastore?: string;
}

/** The objects of a Proxmox cluster. */
export interface ProxmoxView {
  readonly isSameAccount: boolean;
  readonly guests: readonly ClusterResource[];
  /** One on a shared datastore is listed for each host. */
  readonly disks: readonly HomeDisk[];
  /** Their disks are unknown. */
  readonly unlisted: readonly UnlistedPlace[];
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

type DatastoreOfHost = Pick<Datastore, "storage" | "content" | "active" | "enabled" | "shared"> & {
  readonly host: string;
};

const listsDisks = ({ active, content }: DatastoreOfHost): boolean =>
  active && content.includes("images");

/** @param used the names of the datastores of the classes */
export function unlistedDatastores(
  datastores: readonly DatastoreOfHost[],
  used: readonly string[],
): readonly UnlistedPlace[] {
  // Each host also names the datastores that are restricted to others. A disabled one is enabled on no host.
  const isOfOtherHosts = ({ storage, enabled }: DatastoreOfHost): boolean =>
    !enabled && datastores.some((listing) => listing.storage === storage && listing.enabled);
  return datastores
    .filter((entry) => used.includes(entry.storage) && !listsDisks(entry) && !isOfOtherHosts(entry))
    .map(({ host, storage }) => ({ host, datastore: storage }));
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
  const [disks, offline]: [HomeDisk[], UnlistedPlace[]] = [[], []];
  const datastores: DatastoreOfHost[] = [];
  for (const { node: host, status } of resources.filter(({ type }) => type === "node")) {
    if (status === "online")
      datastores.push(...(await proxmox.datastores(host)).map((entry) => ({ ...entry, host })));
    else offline.push({ host });
  }
  for (const { host, storage, shared: isShared } of datastores.filter(listsDisks)) {
    const found = await proxmox.disks(host, storage);
    disks.push(...found.map((disk) => ({ ...disk, host, isShared })));
  }
  const used = Object.values(datastoresByClass(settings.sites.home.proxmox));
  const unlisted = [...offline, ...unlistedDatastores(datastores, used)];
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
