import { resourceType } from "../../../base/pulumi/resourceTypes";
import { ownValue } from "../../../base/values";
import type { Billable } from "./billable";
import { type OrderDates, orderDates, orderLabels } from "./serverOrder";

/** Stands for a location that the program does not name. It has no price. */
export const defaultLocation = "the default location";

/** A Hetzner resource of a Pulumi program or plan. */
export interface HetznerResource {
  readonly type: string;
  readonly name: string;
  /** URN. */
  readonly parent: string | undefined;
  /** Reads an input by its path. Returns undefined if the value is unknown during the preview. */
  readonly read: (...path: readonly (string | number)[]) => { readonly value: unknown } | undefined;
  /** Whether its IPv4 address is a separate resource with its own price. */
  readonly hasManagedIpv4: boolean;
}

export interface CostItems {
  readonly billables: readonly Billable[];
  /** Descriptions of costs that are unknown during the preview. */
  readonly unknown: readonly string[];
  /** The update does not know them either. */
  readonly isNeverPriced?: true;
}

const noCost: CostItems = { billables: [], unknown: [] };
const costOf = (...billables: readonly Billable[]): CostItems => ({ billables, unknown: [] });
const unknownCost = (...unknown: readonly string[]): CostItems => ({ billables: [], unknown });
const neverPriced = (item: string): CostItems => ({ ...unknownCost(item), isNeverPriced: true });

type Read = HetznerResource["read"];

/** Reads a string; "" if it is not set, undefined if it is unknown. */
function readText(read: Read, ...path: readonly (string | number)[]): string | undefined {
  const found = read(...path);
  if (found === undefined) return undefined;
  return typeof found.value === "string" ? found.value : "";
}

const isTrue = (read: Read, whenAbsent: boolean, ...path: readonly (string | number)[]): boolean =>
  (read(...path)?.value ?? whenAbsent) === true;

/** A location of each network zone. The locations of a zone have the same prices. */
const zoneLocations: Readonly<Record<string, string>> = {
  "eu-central": "fsn1",
  "us-east": "ash",
  "us-west": "hil",
  "ap-southeast": "sin",
};

export const locationOfZone = (networkZone: string): string | undefined =>
  ownValue(zoneLocations, networkZone);

/** A server can name a datacenter such as `fsn1-dc14` instead, and a load balancer a network zone. */
function locationOf(read: Read): string | undefined {
  const location = readText(read, "location");
  if (location) return location;
  const [ofDatacenter = ""] = readText(read, "datacenter")?.split("-") ?? [];
  return ofDatacenter || (locationOfZone(readText(read, "networkZone") ?? "") ?? location);
}

/** The primary IPv4 of a server, unless it is a separate resource. */
function serverAddress({ name, read, hasManagedIpv4 }: HetznerResource): readonly Billable[] {
  if (hasManagedIpv4 || !isTrue(read, true, "publicNets", 0, "ipv4Enabled")) return [];
  return [{ kind: "primaryIpv4", name: `of ${name}` }];
}

/** Undefined while a label is unknown. Only the server of a node has labels that follow its orders. */
function serverDates({ parent = "", read }: HetznerResource): OrderDates | undefined {
  if (!parent.includes(`${resourceType.talosNode}::`)) return {};
  const labels = Object.values(orderLabels).map((key) => [key, readText(read, "labels", key)]);
  const isKnown = labels.every(([, day]) => day !== undefined);
  return isKnown ? orderDates(Object.fromEntries(labels)) : undefined;
}

function server(resource: HetznerResource): CostItems {
  const { name, read } = resource;
  const [serverType, location] = [readText(read, "serverType"), locationOf(read)];
  const dates = serverDates(resource);
  const hasBackups = isTrue(read, false, "backups");
  const address = serverAddress(resource);
  if (serverType === undefined || location === undefined || dates === undefined) {
    return { billables: address, unknown: [`type, location or order date of server ${name}`] };
  }
  const machine: Billable = {
    kind: "server",
    name,
    serverType,
    location: location === "" ? defaultLocation : location,
    ...dates,
    hasBackups,
  };
  const unknown = read("backups") === undefined ? [`backups of server ${name}`] : [];
  return { billables: [machine, ...address], unknown };
}

function volume({ name, read }: HetznerResource): CostItems {
  const size = read("size");
  if (size === undefined) return unknownCost(`size of volume ${name}`);
  return costOf({ kind: "volume", name, sizeGb: Number(size.value) });
}

function address(kind: "primaryIpv4" | "floatingIpv4", resource: HetznerResource): CostItems {
  const { name, read } = resource;
  const type = readText(read, "type");
  if (type === undefined) return unknownCost(`family of address ${name}`);
  if (type === "ipv4") return costOf({ kind, name });
  // Primary IPv6 networks are free. The table has no price for floating ones.
  return kind === "primaryIpv4" ? noCost : neverPriced(`price of floating IPv6 ${name}`);
}

function loadBalancer({ name, read }: HetznerResource): CostItems {
  const [type, location] = [readText(read, "loadBalancerType"), locationOf(read)];
  if (type === undefined || location === undefined) {
    return unknownCost(`type or location of load balancer ${name}`);
  }
  return costOf({
    kind: "loadBalancer",
    name,
    type,
    location: location === "" ? defaultLocation : location,
  });
}

/** The items with a price in a resource; none for a free resource or another vendor. */
export function hetznerBillables(resource: HetznerResource): CostItems {
  switch (resource.type) {
    case resourceType.server:
      return server(resource);
    case resourceType.volume:
      return volume(resource);
    case resourceType.primaryIp:
      return address("primaryIpv4", resource);
    case resourceType.floatingIp:
      return address("floatingIpv4", resource);
    case resourceType.loadBalancer:
      return loadBalancer(resource);
    case resourceType.snapshot:
      return neverPriced(`size of snapshot ${resource.name}`);
    case "hcloud:index/storageBox:StorageBox":
      return neverPriced(`price of Storage Box ${resource.name}`);
    default:
      return noCost;
  }
}
