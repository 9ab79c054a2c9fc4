import { isIPv4 } from "node:net";
import { type Json, objectsAt, textAt } from "../../../base/json";
import { uniqueBy } from "../../../base/uniqueBy";
import { terminatesTls } from "../../../config/model/network/gatewayListeners";
import { homeHostnames } from "../../../config/model/network/appAccess";
import { homeAccessOf } from "../../../platform/homeAccess/model";
import {
  gatewayNames,
  gatewayRecord,
  manualRecords,
} from "../../../config/model/cluster/hostnames";
import { recordTargets, scopeOf } from "../../../config/model/dns/recordTargets";
import { providerZones } from "../../../config/model/dns/managedZones";
import { isWithin } from "../../../config/sections/values/dnsNames";
import { type ParsedRecord, parseZones, zoneOf } from "../../../config/model/dns/parseZones";
import { isDecrypted, secretMask } from "../../../config/problems/decrypted";
import type { Settings } from "../../../config/sections/settings";
import { wildcardLosses } from "../../../config/model/dns/wildcardLosses";
import { table } from "../../base/terminal/table";

export const deployedAddresses = (outputs: Json): ReadonlyMap<string, string> =>
  new Map(
    objectsAt(outputs, "nodes")
      .map((node) => [textAt(node, "name"), textAt(node, "address")] as const)
      .filter(([, address]) => isIPv4(address)),
  );

const all: (hostname: string) => boolean = () => true;

/** The settings with the host names of more routes, such as those of the owner's code. */
const withRoutes = (settings: Settings, routed: readonly string[]): Settings => ({
  ...settings,
  gateway: { ...settings.gateway, hostnames: [...gatewayNames(settings), ...routed] },
});

/**
 * The DNS records that the owner creates, as lines of a zone file.
 *
 * @param outputs of the stack, with the addresses of the servers that exist
 * @param routed host names of the routes in the run
 * @param isShown selects host names
 */
export function recordLines(
  settings: Settings,
  outputs: Json,
  routed: readonly string[] = [],
  isShown = all,
): readonly string[] {
  const records = manualRecords(withRoutes(settings, routed), deployedAddresses(outputs)).filter(
    ({ name }) => isShown(name),
  );
  const width = Math.max(...records.map(({ name }) => name.length + 1));
  return records.flatMap(({ name, type, values }) =>
    values.map(
      (value) => `${`${name}.`.padEnd(width)}  ${type}  ${value}${type === "CNAME" ? "." : ""}`,
    ),
  );
}

/** A parsed record is spelt in another way than its setting, so `withoutDecrypted` can miss it. */
const unlessEncrypted = (path: string, text: string): string =>
  isDecrypted(path) ? secretMask : text;

const valuesOf = ({ values }: ParsedRecord): readonly string[] =>
  values.map(({ path, content }) => unlessEncrypted(path, content));

function rowsOf(record: ParsedRecord): readonly (readonly string[])[] {
  const name = unlessEncrypted(`${record.path}.name`, `${record.name}.`);
  return valuesOf(record).map((value) => [name, String(record.ttlSeconds), record.type, value]);
}

function zoneLines(rows: readonly (readonly string[])[]): readonly string[] {
  if (rows.length === 0) return [];
  return table(rows)
    .split("\n")
    .map((line) => line.trim());
}

/** The records of `hybrid:dns.zones` and of their zone files, as lines of a zone file. */
export function staticLines(
  settings: Settings,
  isShown: (record: ParsedRecord) => boolean,
): readonly string[] {
  const records = parseZones(settings.dns).zones.flatMap((zone) => zone.records.filter(isShown));
  return zoneLines(records.flatMap(rowsOf));
}

/** Names on indented lines of at most 100 characters. */
const nameLines = (names: readonly string[]): readonly string[] =>
  (names.join(", ").match(/\S.{0,95}(?= |$)|\S+/g) ?? []).map((line) => `  ${line}`);

/** The host names that a route has, in the stack file or in the run. */
const routeNames = (settings: Settings, routed: readonly string[]): readonly string[] => [
  ...new Set([
    ...routed,
    ...(settings.inference.hostname === undefined ? [] : [settings.inference.hostname]),
    ...gatewayNames({ ...settings, gateway: { ...settings.gateway, hostnames: [] } }),
  ]),
];

/** The names that routes take from a wildcard in `hybrid:dns.zones`, as the records that keep them. Parameters as for `recordLines`. */
export function wildcardLines(
  settings: Settings,
  outputs: Json,
  routed: readonly string[],
  isShown = all,
): readonly string[] {
  const routes = routeNames(settings, routed);
  const { type, values } = gatewayRecord(settings, deployedAddresses(outputs));
  const path = "dns.target";
  const ofRoute = (name: string): ParsedRecord => ({
    path,
    name,
    type,
    ttlSeconds: 300,
    values: values.map((text) => ({ path, text, content: type === "CNAME" ? `${text}.` : text })),
  });
  const { zones } = parseZones(settings.dns);
  const withWildcardRoutes = zones.map((zone) => {
    const hasAddress = (name: string): boolean =>
      zone.records.some(
        (record) => record.name === name && ["A", "AAAA", "CNAME"].includes(record.type),
      );
    const own = routes.filter(
      (name) => name.startsWith("*.") && zoneOf(name, zones) === zone && !hasAddress(name),
    );
    return { ...zone, records: [...zone.records, ...own.map(ofRoute)] };
  });
  const rows = [...wildcardLosses(withWildcardRoutes, routes, type === "CNAME")]
    .flatMap(([route, losses]) => (isShown(route) ? losses : []))
    .flatMap(({ name, wildcard }) => rowsOf({ ...wildcard, name }));
  if (rows.length === 0) return [];
  return [
    "No wildcard answers for these names. If you use them, add these records to hybrid:dns.zones:",
    ...zoneLines(uniqueBy(rows, (row) => row.join(" "))),
  ];
}

/** The host names in the zones of `hybrid:dns`, below the record that they share. Parameters as for `recordLines`. */
export function managedLines(
  settings: Settings,
  outputs: Json,
  routed: readonly string[],
  isShown = all,
): readonly string[] {
  const { dns } = settings;
  const { zones } = parseZones(dns);
  const { type, values } = gatewayRecord(settings, deployedAddresses(outputs));
  const provider = dns.provider?.name === "rfc2136" ? dns.provider.server : "Cloudflare";
  const withRoute = routeNames(settings, routed);
  const headingOf = (name: string): string | undefined => {
    const zone = zoneOf(name, zones);
    if (!zone && !providerZones(dns).some((zoneName) => isWithin(name, zoneName))) return undefined;
    // ExternalDNS leaves these records as they are.
    const written = (zone?.records ?? [])
      .filter((record) => record.name === name && ["A", "AAAA", "CNAME"].includes(record.type))
      .map((record) => `${record.type} ${valuesOf(record).join(", ")}`);
    if (written.length > 0) return `${written.join(", ")} (a record in hybrid:dns.zones)`;
    const place = zone ? "on its name servers" : `at ${provider}`;
    return `${type} ${values.join(", ")} (${place}${withRoute.includes(name) ? "" : ", once a route has the name"})`;
  };
  const groups = Map.groupBy(
    gatewayNames(withRoutes(settings, routed)).filter(isShown).toSorted(),
    headingOf,
  );
  return [...groups].flatMap(([heading, names]) => (heading ? [heading, ...nameLines(names)] : []));
}

/** What must lead from the target of the records to the Gateway. Empty if clients connect to it directly. */
export function forwardLines(settings: Settings, outputs: Json): readonly string[] {
  const { dns, gateway } = settings;
  const direct = {
    ...settings,
    dns: { ...dns, target: undefined },
    gateway: { ...gateway, proxy: undefined },
  };
  const { values } = gatewayRecord(direct, deployedAddresses(outputs));
  const forwarder = gateway.proxy ? "Your proxy" : dns.target;
  const ports = terminatesTls(gateway) ? "ports 80 and 443" : "port 80";
  return forwarder === undefined || values.includes(forwarder)
    ? []
    : [`${forwarder} must lead to ${ports} of ${values.join(" or ")}.`];
}

/** What lies between the clients and the Gateway. Empty if they connect to a VPS. */
export function entryNodeLines(settings: Settings, outputs: Json): readonly string[] {
  const [target] = recordTargets(settings);
  return [
    ...forwardLines(settings, outputs),
    ...(target !== undefined && scopeOf(target) === "private"
      ? [
          "Only your LAN reaches these names. A router with DNS rebind protection needs an exception (docs/applications/host-names.md#from-the-internet).",
        ]
      : []),
  ];
}

/**
 * The records that the resolver of the LAN needs for applications with `access: home`, and who can use them.
 *
 * @param declared host names of such applications in the run, which also has those of the owner's code
 */
export function homeLines(
  settings: Settings,
  declared: readonly string[] = [],
  isShown = all,
): readonly string[] {
  const hostnames = [...new Set([...homeHostnames(settings.apps), ...declared])].filter(isShown);
  const home = homeAccessOf(settings);
  if (home === undefined || hostnames.length === 0) return [];
  const width = Math.max(...hostnames.map(({ length }) => length + 1));
  return [
    ...hostnames.flatMap((name) =>
      home.addresses.map((address) => `${`${name}.`.padEnd(width)}  A  ${address}`),
    ),
    `Only clients in ${home.clientCidrs.join(", ")} can connect (hybrid:sites.home.clientCidrs).`,
  ];
}
