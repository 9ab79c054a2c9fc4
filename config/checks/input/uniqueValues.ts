import { placeholder, removalFix, settingFix } from "../../problems/fix";
import { type Problem, formatValue } from "../../problems/problem";
import {
  type Check,
  type PartialSettings,
  homeNodesOf,
  nodesOf,
  vpsNodesOf,
} from "../common/check";

interface ValueAt {
  readonly path: string;
  readonly value: string | number | undefined;
}

interface UniqueValue {
  readonly name: string;
  /** The fix removes a duplicate entry of a list. Other duplicates need another value. */
  readonly isListEntry?: true;
  readonly valuesIn: (settings: PartialSettings) => readonly ValueAt[];
}

const entries = (path: string, values: readonly (string | undefined)[] = []): ValueAt[] =>
  values.map((value, index) => ({ path: `${path}[${index}]`, value }));

const uniqueKinds: readonly UniqueValue[] = [
  {
    name: "name",
    valuesIn: (settings) =>
      nodesOf(settings).map(({ path, node }) => ({ path: `${path}.name`, value: node.name })),
  },
  {
    name: "VM id",
    valuesIn: (settings) =>
      homeNodesOf(settings).map(({ path, node }) => ({ path: `${path}.vmId`, value: node.vmId })),
  },
  {
    name: "MAC address",
    valuesIn: (settings) =>
      homeNodesOf(settings).map(({ path, node }) => ({
        path: `${path}.machine.mac`,
        value: node.machine?.mac,
      })),
  },
  {
    name: "primary IP",
    valuesIn: (settings) =>
      vpsNodesOf(settings).map(({ path, node }) => ({
        path: `${path}.primaryIpv4.id`,
        value: node.primaryIpv4?.id,
      })),
  },
  {
    name: "host name",
    isListEntry: true,
    valuesIn: ({ gateway }) => entries("gateway.hostnames", gateway?.hostnames),
  },
  {
    name: "admin network",
    isListEntry: true,
    valuesIn: ({ network }) => entries("network.adminCidrs", network?.adminCidrs),
  },
  {
    name: "DNS resolver",
    isListEntry: true,
    valuesIn: ({ sites }) => entries("sites.home.nameservers", sites?.home?.nameservers),
  },
  {
    name: "extension",
    isListEntry: true,
    valuesIn: ({ sites }) => entries("sites.vps.extensions", sites?.vps?.extensions),
  },
  {
    name: "extension",
    isListEntry: true,
    valuesIn: ({ sites }) => entries("sites.home.extensions", sites?.home?.extensions),
  },
  {
    name: "published port",
    isListEntry: true,
    valuesIn: ({ network }) =>
      (network?.publishedPorts ?? []).map((entry, index) => ({
        path: `network.publishedPorts[${index}]`,
        value: entry?.port && entry.protocol && `${entry.port}/${entry.protocol}`,
      })),
  },
];

function duplicates(
  { name, isListEntry, valuesIn }: UniqueValue,
  settings: PartialSettings,
): readonly Problem[] {
  const firstPaths = new Map<string | number, string>();
  return valuesIn(settings).flatMap(({ path, value }) => {
    if (value === undefined) return [];
    const firstPath = firstPaths.get(value);
    if (firstPath === undefined) {
      firstPaths.set(value, path);
      return [];
    }
    const message = `expected a unique ${name}, got ${formatValue(value)}, which hybrid:${firstPath} uses`;
    const fix = isListEntry ? removalFix(path) : settingFix(path, placeholder(`unused ${name}`));
    return [{ path, message, ...fix }];
  });
}

/** Rejects duplicate names, ids and list entries. `addresses` rejects duplicate addresses. */
export const uniqueValues: Check = (settings) =>
  uniqueKinds.flatMap((kind) => duplicates(kind, settings));
