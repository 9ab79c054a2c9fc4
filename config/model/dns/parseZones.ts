import { entryEditFix, placeholder, removalFix, settingFix } from "../../problems/fix";
import { formatValue, type Problem } from "../../problems/problem";
import type { Settings } from "../../sections/settings";
import type { ValidParts } from "../../sections/values/validParts";
import {
  isValid,
  isWithin,
  type Parsed,
  parseName,
  parseRecordName,
  parseZoneName,
} from "../../sections/values/dnsNames";
import {
  parseRecordValue,
  type RecordType,
  type RecordValue,
} from "../../sections/values/recordValues";

export type DnsSettings = ValidParts<Settings["dns"]>;
type RecordSettings = NonNullable<
  NonNullable<NonNullable<DnsSettings["zones"]>[number]>["records"]
>[number];

/** A record value with its text and its path in the stack file. */
interface ValueAt extends RecordValue {
  readonly path: string;
  readonly text: string;
}

/** All values of one name and type. */
export interface ParsedRecord {
  readonly path: string;
  /** Absolute, without a trailing dot. */
  readonly name: string;
  readonly type: RecordType;
  readonly ttlSeconds: number;
  readonly values: readonly ValueAt[];
}

interface NameServerAt {
  readonly path: string;
  readonly host: string;
  readonly node: string;
}

/** A zone with its valid records. */
export interface ParsedZone {
  readonly path: string;
  readonly name: string;
  readonly dnssec: boolean;
  readonly records: readonly ParsedRecord[];
  /** Name servers whose host names are in this zone, so that it needs their address records. */
  readonly glue: readonly NameServerAt[];
}

export interface ParsedZones {
  readonly zones: readonly ParsedZone[];
  readonly nameServers: readonly NameServerAt[];
  readonly problems: readonly Problem[];
}

/** A zone before its records are parsed. */
interface NamedZone {
  readonly path: string;
  readonly name: string;
  readonly dnssec: boolean;
  readonly records: readonly RecordSettings[];
}

function invalidText(
  path: string,
  { expected, suggestion }: Exclude<Parsed<never>, { readonly value: never }>,
  text: string,
): Problem {
  return {
    path,
    message: `expected ${expected}, got ${formatValue(text)}`,
    ...settingFix(path, suggestion ?? placeholder(expected.replaceAll("'", ""))),
  };
}

/** The most specific zone that contains a name. */
export function zoneOf<Zone extends { readonly name: string }>(
  name: string,
  zones: readonly Zone[],
): Zone | undefined {
  return zones
    .filter((zone) => isWithin(name, zone.name))
    .reduce<Zone | undefined>(
      (longest, zone) => (zone.name.length > (longest?.name.length ?? 0) ? zone : longest),
      undefined,
    );
}

function parseNameIn(
  path: string,
  text: string,
  zone: NamedZone,
  zones: readonly NamedZone[],
): string | Problem {
  const parsed = parseRecordName(text, zone.name);
  if (!isValid(parsed)) return invalidText(path, parsed, text);
  // A relative name that ends with another zone's name is meant as an absolute one.
  const isForeign = !text.endsWith(".") && zoneOf(text.toLowerCase(), zones) !== undefined;
  if (isWithin(parsed.value, zone.name) && !isForeign) return parsed.value;
  return {
    path,
    message: `expected a name in the zone ${zone.name}, got ${formatValue(text)}`,
    ...entryEditFix(`move the record to its zone, or write its name relative to ${zone.name}`),
  };
}

/** Parses a record. Returns no record if a part is invalid; `schemaProblems` has reported missing parts. */
function parseRecord(
  path: string,
  settings: RecordSettings,
  zone: NamedZone,
  zones: readonly NamedZone[],
): { readonly record?: ParsedRecord; readonly problems: readonly Problem[] } {
  const { name: nameText, type, ttlSeconds = 300, values: texts = [] } = settings ?? {};
  const problems: Problem[] = [];
  const name =
    nameText === undefined ? undefined : parseNameIn(`${path}.name`, nameText, zone, zones);
  if (typeof name === "object") problems.push(name);
  if (type === undefined || texts.length === 0) return { problems };
  const values: ValueAt[] = [];
  for (const [index, text] of texts.entries()) {
    if (text === undefined) continue;
    const valuePath = `${path}.values[${index}]`;
    const parsed = parseRecordValue(type, text, zone.name);
    if (isValid(parsed)) values.push({ ...parsed.value, path: valuePath, text });
    else problems.push(invalidText(valuePath, parsed, text));
  }
  if (typeof name !== "string" || problems.length > 0) return { problems };
  return { record: { path, name, type, ttlSeconds, values }, problems };
}

function parseNameServers({ nameServers = [] }: DnsSettings): NameServerAt[] {
  return nameServers.flatMap((server, index) => {
    if (server?.host === undefined || server.node === undefined) return [];
    const host = parseName(`${server.host}.`, "");
    if (!isValid(host)) return [];
    return [{ path: `dns.nameServers[${index}]`, host: host.value, node: server.node }];
  });
}

/** The zones with a valid name. Their records are not parsed. */
export function namedZones(dns: DnsSettings): { named: readonly NamedZone[]; problems: Problem[] } {
  const problems: Problem[] = [];
  const named: NamedZone[] = [];
  for (const [index, zone] of (dns.zones ?? []).entries()) {
    if (zone?.name === undefined) continue;
    const path = `dns.zones[${index}]`;
    const name = parseZoneName(zone.name);
    if (!isValid(name)) {
      problems.push(invalidText(`${path}.name`, name, zone.name));
      continue;
    }
    const first = named.find((other) => other.name === name.value);
    if (first !== undefined) {
      const message = `expected each zone once, got ${formatValue(zone.name)}, which is also hybrid:${first.path}`;
      const fix = zone.records?.length
        ? entryEditFix(`move its records to hybrid:${first.path}.records, then remove this entry`)
        : removalFix(path);
      problems.push({ path: `${path}.name`, message, ...fix });
      continue;
    }
    const { dnssec = false, records = [] } = zone;
    named.push({ path, name: name.value, dnssec, records });
  }
  return { named, problems };
}

/** Parses all zones with their records. */
export function parseZones(dns: DnsSettings): ParsedZones {
  const { named, problems } = namedZones(dns);
  const nameServers = parseNameServers(dns);
  const zones = named.map((zone): ParsedZone => {
    const parsed = zone.records.map((record, index) =>
      parseRecord(`${zone.path}.records[${index}]`, record, zone, named),
    );
    problems.push(...parsed.flatMap((result) => result.problems));
    return {
      path: zone.path,
      name: zone.name,
      dnssec: zone.dnssec,
      records: parsed.flatMap(({ record }) => record ?? []),
      glue: nameServers.filter(({ host }) => zoneOf(host, named)?.name === zone.name),
    };
  });
  return { zones, nameServers, problems };
}
