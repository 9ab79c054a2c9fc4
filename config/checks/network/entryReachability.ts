import { homeSiteOf } from "../../sections/absentKeys";
import { contains } from "../../../base/cidr";
import { changesFix, editFix, type Fix } from "../../problems/fix";
import { gatewayNames } from "../../model/cluster/hostnames";
import { recordTargets, scopeOf } from "../../model/dns/recordTargets";
import { hasSite } from "../../model/nodes/topology";
import { managedZones } from "../../model/dns/managedZones";
import { isWithin } from "../../sections/values/dnsNames";
import { formatValue } from "../../problems/problem";
import type { Check, PartialSettings } from "../common/check";
import { listedApps } from "../common/readApps";

const path = "dns.target";

/** Why clients in the internet do not reach an address, and the fix. */
interface Obstacle {
  /** The kind of the address, such as "private". */
  readonly scope: string;
  readonly fix: Fix;
}

const someOf = ([first = "", ...others]: readonly string[]): string =>
  others.length === 0 ? first : `${first} and ${others.length} more`;

const hasWrittenTarget = ({ dns }: PartialSettings): boolean => dns?.target !== undefined;

/** The owner's own authority may be in the LAN, and a proxy can have its own certificates. */
function usesLetsEncrypt({ certificates, gateway }: PartialSettings): boolean {
  if (gateway?.proxy?.tls === false) return false;
  if (certificates?.acme === undefined) return true;
  const directory = URL.parse(certificates.acme.directory ?? "");
  return directory !== null && isWithin(directory.hostname, "letsencrypt.org");
}

/** A LAN, or a VPN such as Tailscale, can use the range of carrier-grade NAT. */
export function isOwnNetwork(address: string, settings: PartialSettings): boolean {
  const { lanCidr, clientCidrs = [] } = homeSiteOf(settings) ?? {};
  return [lanCidr, ...clientCidrs].some((cidr) => cidr !== undefined && contains(cidr, address));
}

function hostnamesOf(settings: PartialSettings): readonly string[] {
  const { gateway, features = [] } = settings;
  const hostnames = (gateway?.hostnames ?? []).filter((name) => name !== undefined);
  const apps = listedApps(settings).map(({ app }) => app);
  return gatewayNames({ gateway: { hostnames }, apps, features });
}

/** Whether the check `dnsProvider` or `publicAddresses` reports the address as an error. */
function isRejectedElsewhere(settings: PartialSettings): boolean {
  if (hasWrittenTarget(settings)) return false;
  const { dns = {}, gateway } = settings;
  return gateway?.proxy ? managedZones(dns).length > 0 : hasSite(settings, "vps");
}

/** The names that Let's Encrypt must reach from the internet, because no managed zone allows DNS-01. */
function namesWithHttpChallenge(
  names: readonly string[],
  settings: PartialSettings,
): readonly string[] {
  if (!usesLetsEncrypt(settings)) return [];
  const zones = managedZones(settings.dns ?? {});
  return names.filter((name) => !zones.some((zone) => isWithin(name, zone)));
}

function carrierNatFix(hasVps: boolean): Fix {
  const towardsVps = hasVps ? "hybrid:gateway.proxy" : "add a VPS as the entry";
  return editFix(
    `remove hybrid:${path} and ${towardsVps}; or get a public IPv4 address from your internet provider, and write that`,
  );
}

/** The edit that confirms a private address. */
function confirmationOf(settings: PartialSettings): string {
  const [address = "", ...others] = recordTargets(settings);
  if (others.length === 0) return `set hybrid:${path} to ${address}`;
  return `set hybrid:gateway.address and hybrid:${path} to one free address`;
}

function privateAddressFix(settings: PartialSettings, needsZone: boolean): Fix {
  const lanEdits: string[] = [];
  if (needsZone) lanEdits.push("add the zone to hybrid:dns.provider (DNS-01)");
  if (!hasWrittenTarget(settings)) lanEdits.push(confirmationOf(settings));
  return editFix(
    `set hybrid:${path} to the public address or name of your router, which must forward ports 80 and 443; or, for the LAN only, ${lanEdits.join(" and ")}`,
  );
}

/** Undefined if the address is private on purpose, and each name gets its certificate. */
function obstacleOf(
  target: string,
  settings: PartialSettings,
  lacksCertificates: boolean,
): Obstacle | undefined {
  const scope = scopeOf(target);
  const hasVps = hasSite(settings, "vps");
  if (hasVps && settings.gateway?.proxy === undefined) {
    return { scope, fix: changesFix([{ path }], "write a public address that leads to the VPS") };
  }
  if (scope === "carrier-grade NAT" && !isOwnNetwork(target, settings)) {
    return { scope, fix: carrierNatFix(hasVps) };
  }
  const isIntended = hasWrittenTarget(settings) || !usesLetsEncrypt(settings);
  if (isIntended && !lacksCertificates) return undefined;
  return { scope: "private", fix: privateAddressFix(settings, lacksCertificates) };
}

function effectOn(names: readonly string[], uncertified: readonly string[]): string {
  if (uncertified.length === 0) return `no visitor from the internet reaches ${someOf(names)}`;
  return `no visitor from the internet arrives, and Let's Encrypt issues no certificate by HTTP-01 for ${someOf(uncertified)}`;
}

/**
 * Warns if the host names of the Gateway point to an address that the certificate authority or visitors do not
 * reach. A private address is intended if the owner has written it, or if Let's Encrypt is not used.
 */
export const entryReachability: Check = (settings) => {
  const targets = recordTargets(settings).filter((target) => target !== undefined);
  const [target] = targets;
  if (target === undefined || scopeOf(target) === "public") return [];
  const names = hostnamesOf(settings);
  if (names.length === 0 || isRejectedElsewhere(settings)) return [];

  const uncertified = namesWithHttpChallenge(names, settings);
  const obstacle = obstacleOf(target, settings, uncertified.length > 0);
  if (obstacle === undefined) return [];

  const got = hasWrittenTarget(settings)
    ? formatValue(target)
    : `none, so the host names point to ${targets.join(", ")}`;
  const effect = effectOn(names, uncertified);
  const message = `expected a public address, got ${got} (${obstacle.scope}); ${effect} (docs/applications/host-names.md#from-the-internet)`;
  return [{ path, message, ...obstacle.fix, isWarning: true }];
};
