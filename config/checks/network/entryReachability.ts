import { homeSiteOf } from "../../sections/absentKeys";
import { contains } from "../../base/cidr";
import { changesFix, editFix, type Fix } from "../../problems/fix";
import { gatewayNames } from "../../model/cluster/hostnames";
import { recordTargets, scopeOf } from "../../model/dns/recordTargets";
import { hasSite } from "../../model/nodes/topology";
import { managedZones } from "../../model/dns/managedZones";
import { isWithin } from "../../sections/values/dnsNames";
import { formatValue, type Problem } from "../../problems/problem";
import { appsOf } from "../common/appEntries";
import type { Check, PartialSettings } from "../common/check";

const path = "dns.target";

const someOf = ([first = "", ...others]: readonly string[]): string =>
  others.length === 0 ? first : `${first} and ${others.length} more`;

/** The owner's own authority may be in the LAN. */
const usesLetsEncrypt = ({ certificates }: PartialSettings): boolean =>
  certificates?.acme === undefined ||
  isWithin(URL.parse(certificates.acme.directory ?? "")?.hostname ?? "", "letsencrypt.org");

/** A LAN, or a VPN such as Tailscale, can use the range of carrier-grade NAT. */
export function isOwnNetwork(address: string, settings: PartialSettings): boolean {
  const { lanCidr, clientCidrs = [] } = homeSiteOf(settings) ?? {};
  return [lanCidr, ...clientCidrs].some((cidr) => cidr !== undefined && contains(cidr, address));
}

/** The edits that keep the names in the LAN on purpose. */
function lanEdits(settings: PartialSettings, needsZone: boolean): string {
  const [address, ...others] = recordTargets(settings);
  const confirmation =
    others.length === 0
      ? `set hybrid:${path} to ${address ?? ""}`
      : `set hybrid:gateway.address and hybrid:${path} to one free address`;
  return [
    ...(needsZone ? ["add the zone to hybrid:dns.provider (DNS-01)"] : []),
    ...(settings.dns?.target === undefined ? [confirmation] : []),
  ].join(" and ");
}

/**
 * Warns if the host names of the Gateway point to an address that the certificate authority or visitors do not
 * reach. A private address is intended if the owner has written it, or if Let's Encrypt is not used.
 */
export const entryReachability: Check = (settings) => {
  const { dns = {}, gateway = {}, features = [] } = settings;
  const targets = recordTargets(settings).flatMap((one) => one ?? []);
  const [target] = targets;
  if (target === undefined || scopeOf(target) === "public") return [];
  const names = gatewayNames({
    gateway: { hostnames: (gateway.hostnames ?? []).flatMap((name) => name ?? []) },
    apps: appsOf(settings).map(({ app }) => app),
    features,
  });
  const hasVps = hasSite(settings, "vps");
  const zones = managedZones(dns);
  // By `dnsProvider` and `publicAddresses`.
  const isRejected = dns.target === undefined && (gateway.proxy ? zones.length > 0 : hasVps);
  if (names.length === 0 || isRejected) return [];

  const isPublicAuthority = gateway.proxy?.tls !== false && usesLetsEncrypt(settings);
  const uncertified = names.filter(
    (name) => isPublicAuthority && !zones.some((zone) => isWithin(name, zone)),
  );
  const effect =
    uncertified.length > 0
      ? `no visitor from the internet arrives, and Let's Encrypt issues no certificate by HTTP-01 for ${someOf(uncertified)}`
      : `no visitor from the internet reaches ${someOf(names)}`;
  const warning = (kind: string, fix: Fix): readonly Problem[] => {
    const got =
      dns.target === undefined
        ? `none, so the host names point to ${targets.join(", ")}`
        : formatValue(target);
    const message = `expected a public address, got ${got} (${kind}); ${effect} (docs/internet.md)`;
    return [{ path, message, ...fix, isWarning: true }];
  };

  const scope = scopeOf(target);
  if (hasVps && gateway.proxy === undefined) {
    return warning(scope, changesFix([{ path }], "write a public address that leads to the VPS"));
  }
  if (scope === "carrier-grade NAT" && !isOwnNetwork(target, settings)) {
    const ways = `remove hybrid:${path} and ${hasVps ? "hybrid:gateway.proxy" : "add a VPS as the entry"}; or get a public IPv4 address from your internet provider, and write that`;
    return warning(scope, editFix(ways));
  }
  const isIntended = dns.target !== undefined || !isPublicAuthority;
  if (isIntended && uncertified.length === 0) return [];
  const ways = `set hybrid:${path} to the public address or name of your router, which must forward ports 80 and 443; or, for the LAN only, ${lanEdits(settings, uncertified.length > 0)}`;
  return warning("private", editFix(ways));
};
