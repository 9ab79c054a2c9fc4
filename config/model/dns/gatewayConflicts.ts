import { removalFix, settingFix } from "../../problems/fix";
import { formatValue, type Problem } from "../../problems/problem";
import { isWithin } from "../../sections/values/dnsNames";
import { type ParsedRecord, type ParsedZone, type ParsedZones, zoneOf } from "./parseZones";

/** Host names and addresses of the shared Gateway, whose records ExternalDNS creates. */
export interface GatewayNames {
  readonly hostnames: readonly string[];
  /** Public address of each VPS; undefined for one that the stack file does not name. */
  readonly addresses: readonly (string | undefined)[];
  /** Host names of the routes that the program creates. Default: `hostnames`. */
  readonly routes?: readonly string[];
  /** Routes whose address records may name a proxy in front of the Gateway. Default: none. */
  readonly proxied?: readonly string[];
  /** Names in the certificates of the listeners. Default: `hostnames`. */
  readonly certificates?: readonly string[];
  /** Whether the owner's authority issues them, whose CAA identity is unknown. Default: false. */
  readonly hasOwnAuthority?: boolean;
  /** Whether `dns.target` is a name, so that each route has a CNAME. Default: false. */
  readonly hasCnames?: boolean;
}

type Context = ParsedZones & Required<GatewayNames>;

const withoutWildcard = (name: string): string => name.replace(/^\*\./, "");

const recordsAt = (name: string, zones: readonly ParsedZone[]): readonly ParsedRecord[] =>
  zoneOf(name, zones)?.records.filter((record) => record.name === name) ?? [];

const routesTraffic = ({ type }: ParsedRecord): boolean => ["A", "AAAA", "CNAME"].includes(type);

/** Whether an address record or a CNAME may lead to the VPS. */
function leadsToGateway(record: ParsedRecord, context: Context, seen: string[] = []): boolean {
  const { zones, addresses, hostnames, nameServers } = context;
  if (record.type === "AAAA" || seen.includes(record.name)) return false;
  return record.values.every(({ content, target }) => {
    if (target === undefined) return addresses.includes(content) || addresses.includes(undefined);
    const next = recordsAt(target, zones).filter(routesTraffic);
    if (next.length > 0) {
      return next.every((nextRecord) =>
        leadsToGateway(nextRecord, context, [...seen, record.name]),
      );
    }
    const names = [...hostnames, ...nameServers.map(({ host }) => host)];
    return names.includes(target) || names.includes(target.replace(/^[^.]+/, "*"));
  });
}

/** ExternalDNS skips a name that has other records. A listener without a route needs no record. */
function addressConflicts(record: ParsedRecord, context: Context): readonly Problem[] {
  const { name, type, values, path } = record;
  if (!routesTraffic(record) || !context.hostnames.includes(name) || name.startsWith("*."))
    return [];
  if (leadsToGateway(record, context)) return [];
  const found = formatValue(values.map(({ content }) => content).join(", "));
  const message = `expected no ${type} record for ${name}, got ${found}; a route of the Gateway with this name gets no address from ExternalDNS`;
  const mayBeProxy = type !== "CNAME" && context.proxied.includes(name);
  const isWarning = mayBeProxy || !context.routes.includes(name);
  return [{ path, message, ...removalFix(path), ...(isWarning && { isWarning }) }];
}

/** PowerDNS refuses such a CNAME, and with it every other change of ExternalDNS in the zone. */
function cnameConflicts(
  { name, type, path }: ParsedRecord,
  zone: ParsedZone,
  context: Context,
): Problem[] {
  const isCname = context.hasCnames && context.routes.includes(name) && name !== zone.name;
  if (!isCname || recordsAt(name, context.zones).some(routesTraffic)) return [];
  const message = `expected no ${type} record for ${name}, got one; its route has a CNAME, because hybrid:dns.target is a name`;
  const finding = { name: "cnames-stand-alone", subject: `${type} record '${name}'` } as const;
  return [{ path, message, ...removalFix(path), finding }];
}

/** cert-manager adds a TXT value for each DNS-01 challenge, and the authority must find it. */
function challengeConflicts(record: ParsedRecord, zone: ParsedZone, context: Context): Problem[] {
  const { name, type, path } = record;
  const fix = removalFix(path);
  const inZone = (hosts: readonly string[]): readonly string[] =>
    hosts.map(withoutWildcard).filter((host) => zoneOf(host, context.zones) === zone);
  const hidden = inZone(context.hostnames).find((host) => isWithin(host, name));
  if (type === "NS" && name !== zone.name && hidden !== undefined) {
    const message = `expected no delegation of ${name}, got one; it contains ${hidden}, a host name of the Gateway`;
    return [{ path, message, ...fix }];
  }
  if (!inZone(context.certificates).some((host) => name === `_acme-challenge.${host}`)) return [];
  const message = `expected no ${type} record at ${name}, got one; cert-manager creates it for DNS-01 challenges`;
  return [{ path, message, ...fix, ...(!["CNAME", "NS"].includes(type) && { isWarning: true }) }];
}

/** The CAA identity of Let's Encrypt, for staging too. */
const authority = "letsencrypt.org";
/** The tags that Let's Encrypt accepts with the critical flag. */
const understoodTags = /^\d+ (issue|issuewild|issuemail|issuevmc|iodef) /;

/** The CAA record of a name, or of its nearest parent that has one (RFC 8659, 3). */
function relevantCaa(name: string, zones: readonly ParsedZone[]): ParsedRecord | undefined {
  if (zoneOf(name, zones) === undefined) return undefined;
  const records = recordsAt(name, zones);
  const target = records.find(({ type }) => type === "CNAME")?.values[0]?.target;
  // A target in another zone may have a CAA record of its own.
  if (target !== undefined && zoneOf(target, zones) === undefined) return undefined;
  return (
    recordsAt(target ?? name, zones).find(({ type }) => type === "CAA") ??
    relevantCaa(name.replace(/^[^.]+\./, ""), zones)
  );
}

/** Whether a CAA value allows the authority, with DNS-01 challenges (RFC 8657, 4). */
function allowsAuthority(content: string): boolean {
  const value = content.split('"')[1] ?? "";
  const [issuer, ...parameters] = value.toLowerCase().replaceAll(" ", "").split(";");
  const methods = parameters.find((parameter) => parameter.startsWith("validationmethods="));
  return issuer === authority && (methods?.split(/[=,]/).includes("dns-01") ?? true);
}

function caaConflicts(certificate: string, zones: readonly ParsedZone[]): readonly Problem[] {
  const record = relevantCaa(withoutWildcard(certificate), zones);
  if (record === undefined) return [];
  const reason = `the Gateway would get no certificate for ${certificate}`;
  const critical = record.values
    .filter(({ content }) => content.startsWith("128 ") && !understoodTags.test(content))
    .map(({ path, content }) => ({
      path,
      message: `expected the flag 0 for a tag that ${authority} does not know, got ${formatValue(content)}; ${reason}`,
      ...settingFix(path, content.replace("128", "0")),
    }));
  const withTag = (name: string): readonly string[] =>
    record.values.map(({ content }) => content).filter((content) => content.split(" ")[1] === name);
  const tag =
    certificate.startsWith("*.") && withTag("issuewild").length > 0 ? "issuewild" : "issue";
  if (withTag(tag).length === 0 || withTag(tag).some(allowsAuthority)) return critical;
  const path = `${record.path}.values`;
  const message = `expected a CAA value that allows ${authority} with dns-01, got ${withTag(tag).join(", ")}; ${reason}`;
  const fix = settingFix(`${path}[${record.values.length}]`, `0 ${tag} "${authority}"`);
  return [...critical, { path, message, ...fix }];
}

/** Finds the records that keep traffic or certificates from the Gateway. */
export function gatewayConflicts(parsed: ParsedZones, gateway: GatewayNames): readonly Problem[] {
  const { hostnames } = gateway;
  const context = {
    ...parsed,
    routes: hostnames,
    proxied: [],
    certificates: hostnames,
    hasOwnAuthority: false,
    hasCnames: false,
    ...gateway,
  };
  const caa = context.hasOwnAuthority
    ? []
    : context.certificates.flatMap((name) => caaConflicts(name, parsed.zones));
  return [
    ...parsed.zones.flatMap((zone) =>
      zone.records.flatMap((record) => [
        ...addressConflicts(record, context),
        ...cnameConflicts(record, zone, context),
        ...challengeConflicts(record, zone, context),
      ]),
    ),
    ...caa.filter((problem) => problem === caa.find(({ path }) => path === problem.path)),
  ];
}
