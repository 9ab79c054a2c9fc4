import { FixableError } from "../../../base/fixableError";
import { numberAt, objectsAt, textAt } from "../../../base/json";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import type { Settings } from "../../../config/sections/settings";
import type { Accounts } from "../../deploy/removal/accounts";
import type { Disk } from "../../deploy/removal/proxmox";
import type { Claim } from "../../stack/state/destruction";
import {
  type Fates,
  inputsOf,
  isOfProgram,
  isReal,
  resourceNameOf,
  type Resource,
} from "../../stack/state/resources";
import { isSameDisk } from "../../stack/vendors/diskIdentity";
import { claimOfDisk, claimOfHetznerVolume } from "./claims";
import type { HetznerAddress, Server, Volume } from "./hetzner";
import type { Inventory } from "./inventory";
import { type LocatedClaims, locateDisks } from "./locateDisks";

export type Claimed<T> = T & { readonly claim: string };

/** The state and the claims, compared with what the vendors have. */
export interface DestroyPlan extends Fates, LocatedClaims {
  /** Machines that no longer exist. The provider would fail at them, or delete another guest with their ID. */
  readonly gone: readonly Resource[];
  /** The host of each VM that has moved, by URN. */
  readonly hosts: ReadonlyMap<string, string>;
  readonly servers: readonly Server[];
  readonly addresses: readonly HetznerAddress[];
  /** IDs of the addresses that the servers were given, and that the state lacks. They must outlive them. */
  readonly adoptedAddresses: readonly number[];
  readonly volumes: readonly Claimed<Volume>[];
  readonly disks: readonly Claimed<Disk>[];
  /** Everything else at the vendors. */
  readonly staying: Inventory;
}

interface Input {
  readonly settings: Settings;
  readonly fates: Fates;
  readonly claims: readonly Claim[];
  readonly accounts: Accounts;
  readonly inventory: Inventory;
}

/** The resources of one type that the engine deletes with an account. */
const deletedWith = ({ deleted }: Fates, type: string, provider?: string): readonly Resource[] =>
  deleted.filter(
    (resource) => resource.type === type && resource.provider === provider && isReal(resource),
  );

function atHetzner({ fates, claims, accounts, inventory: { vps } }: Input) {
  if (vps === undefined)
    return {
      gone: [],
      servers: [],
      addresses: [],
      adoptedAddresses: [],
      volumes: [],
      staying: undefined,
    };
  const inState = (type: string): readonly Resource[] =>
    deletedWith(fates, type, accounts.vps?.provider);
  const isNamed = (type: string, { id }: { readonly id: number }): boolean =>
    inState(type).some((resource) => resource.id === `${id}`);
  const servers = vps.servers.filter((server) => isNamed(resourceType.server, server));
  const isOurs = (id: number | null): boolean => servers.some((server) => server.id === id);
  const addresses = vps.addresses.filter((address) => isNamed(resourceType.primaryIp, address));
  const adoptedAddresses = inState(resourceType.server)
    .flatMap((server) => objectsAt(inputsOf(server), "publicNets"))
    .map((network) => numberAt(network, "ipv4"))
    .filter((id) => !addresses.some((address) => address.id === id));
  const endsWithServer = ({ id, assignee_id, auto_delete }: HetznerAddress): boolean =>
    auto_delete && isOurs(assignee_id) && !adoptedAddresses.includes(id);
  const volumes = vps.volumes.flatMap((volume) => {
    const claim = claimOfHetznerVolume(claims, volume)?.name;
    const isOfOwner = [...fates.kept, ...fates.deleted].some(
      ({ type, id }) => type === resourceType.volume && id === `${volume.id}`,
    );
    const isInUse = vps.servers.some(({ id }) => id === volume.server && !isOurs(id));
    return claim === undefined || isOfOwner || isInUse || volume.protection.delete
      ? []
      : [{ ...volume, claim }];
  });
  const staying = {
    servers: vps.servers.filter((server) => !servers.includes(server)),
    addresses: vps.addresses.filter(
      (address) => !addresses.includes(address) && !endsWithServer(address),
    ),
    volumes: vps.volumes.filter(
      (volume) =>
        !volumes.some(({ id }) => id === volume.id) && !isNamed(resourceType.volume, volume),
    ),
    snapshots: vps.snapshots.filter((snapshot) => !isNamed(resourceType.snapshot, snapshot)),
  };
  const gone = inState(resourceType.server).filter(({ id }) => !isOurs(Number(id)));
  return { gone, servers, addresses, adoptedAddresses, volumes, staying };
}

function atHome({ settings, fates, claims, accounts, inventory: { home } }: Input) {
  const gone: Resource[] = [];
  const hosts = new Map<string, string>();
  if (home === undefined)
    return { gone, hosts, claims, undecided: [], disks: [], staying: undefined };
  const vms = deletedWith(fates, resourceType.homeVm, accounts.home?.provider);
  for (const vm of vms) {
    const guest = home.guests.find(({ vmid }) => `${vmid}` === vm.id);
    if (
      guest !== undefined &&
      (guest.name === undefined || home.offlineHosts.includes(guest.node))
    ) {
      throw new FixableError(
        `${resourceNameOf(vm)}: its Proxmox host ${guest.node} does not report it`,
        "start the host. '--skip-site home' destroys the rest now",
      );
    }
    const name = textAt(inputsOf(vm), "name");
    if (guest?.type === "qemu" && (name === "" || guest.name === name)) {
      if (guest.node !== textAt(inputsOf(vm), "nodeName")) hosts.set(vm.urn, guest.node);
      continue;
    }
    // Proxmox VE has deleted its entries in HA with it.
    const isEntry = (resource: Resource): boolean =>
      resource.parent === vm.parent &&
      isOfProgram(resource) &&
      resource.type.startsWith("proxmoxve:index/ha");
    gone.push(vm, ...fates.deleted.filter(isEntry));
  }
  const isOurs = (guest: string): boolean =>
    vms.some((vm) => vm.id === guest && !gone.includes(vm));
  const located = locateDisks(claims, { settings, disks: home.disks, isOurs });
  const disks = home.disks.flatMap((disk) => {
    const claim = claimOfDisk(located.claims, disk)?.name;
    return claim === undefined || !disk.usedBy.every(isOurs) ? [] : [{ ...disk, claim }];
  });
  const others = home.disks.filter((listed) => !disks.some((disk) => isSameDisk(disk, listed)));
  return { gone, hosts, ...located, disks, staying: { ...home, disks: others } };
}

/** @throws Error if a Proxmox host with a VM of the cluster is down */
export function planOf(input: Input): DestroyPlan {
  const [vps, home] = [atHetzner(input), atHome(input)];
  const gone = [...vps.gone, ...home.gone];
  return {
    ...input.fates,
    ...vps,
    ...home,
    deleted: input.fates.deleted.filter((resource) => !gone.includes(resource)),
    gone,
    staying: { vps: vps.staying, home: home.staying },
  };
}

export const isEmptyPlan = ({ deleted, inCluster, gone, volumes, disks }: DestroyPlan): boolean =>
  [deleted, inCluster, gone, volumes, disks].every(({ length }) => length === 0);

/** The names of what a plan deletes, and the vendors still have. */
export function survivorsOf(plan: DestroyPlan, { vps, home }: Inventory): readonly string[] {
  const among = (
    planned: readonly Pick<Server, "id">[],
    now: readonly Pick<Server, "id" | "name">[] = [],
  ): readonly string[] =>
    now.filter(({ id }) => planned.some((object) => object.id === id)).map(({ name }) => name);
  const isListed = ({ type, id }: Resource): boolean =>
    type === resourceType.homeVm && (home?.guests ?? []).some(({ vmid }) => `${vmid}` === id);
  return [
    ...among(plan.servers, vps?.servers),
    ...among(plan.addresses, vps?.addresses),
    ...among(plan.volumes, vps?.volumes),
    ...plan.deleted
      .filter((resource) => isOfProgram(resource) && isListed(resource))
      .map(resourceNameOf),
    ...(home?.disks ?? [])
      .filter((left) => plan.disks.some((disk) => isSameDisk(disk, left)))
      .map(({ volid, host }) => `${volid} on ${host}`),
  ];
}
