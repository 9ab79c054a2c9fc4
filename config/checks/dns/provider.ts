import { z } from "zod";
import { pathFinding } from "../../problems/finding";
import { editFix, placeholder, removalFix, secretFix, settingFix } from "../../problems/fix";
import { featureHostnames } from "../../model/network/gatewayListeners";
import { isAddress } from "../../model/cluster/hostnames";
import { managedZones, providerZones } from "../../model/dns/managedZones";
import { isWithin } from "../../sections/values/dnsNames";
import { parseZones, zoneOf } from "../../model/dns/parseZones";
import { formatValue, type Problem } from "../../problems/problem";
import type { Check, PartialSettings } from "../common/check";
import { unreachableServer } from "../common/unreachableServer";
import { listedApps } from "../common/readApps";

function zoneProblems({ dns = {} }: PartialSettings): readonly Problem[] {
  const own = parseZones(dns).zones;
  return (dns.provider?.zones ?? []).flatMap((zone, index, all): readonly Problem[] => {
    if (zone === undefined) return [];
    const path = `dns.provider.zones[${index}]`;
    const fix = removalFix(all.length === 1 ? "dns.provider" : path);
    if (all.indexOf(zone) < index) {
      return [{ path, message: `expected each zone once, got ${formatValue(zone)} twice`, ...fix }];
    }
    const parent = zoneOf(zone, own);
    if (parent === undefined) return [];
    const message = `expected a zone outside of hybrid:dns.zones, got ${formatValue(zone)}; the cluster serves ${parent.name}`;
    return [{ path, message, ...fix }];
  });
}

function targetProblems(settings: PartialSettings): readonly Problem[] {
  const { dns = {}, gateway, inference } = settings;
  const { target } = dns;
  const path = "dns.target";
  const zones = managedZones(dns);
  if (target === undefined) {
    if (gateway?.proxy === undefined || zones.length === 0) return [];
    const message =
      "is missing, expected the address of hybrid:gateway.proxy; the records would bypass the proxy";
    return [
      {
        path,
        message,
        ...settingFix(path, gateway.proxy.address ?? placeholder("address of the proxy")),
      },
    ];
  }
  if (isAddress(target)) return [];
  if (isWithin(target, "cfargotunnel.com")) {
    const message = `expected the name of your router or proxy, got ${formatValue(target)}; tunnels are not supported: the records are not proxied, so they reach none`;
    return [
      {
        path,
        message,
        ...editFix(
          "write your router's public name, or add a VPS as the entry (docs/applications/host-names.md#from-the-internet)",
        ),
        finding: pathFinding("dns-target-is-not-a-tunnel", path),
      },
    ];
  }
  const routes = [
    inference,
    ...listedApps(settings).map(({ app }) => app),
    ...featureHostnames(settings),
  ]
    .flatMap((service) => service?.hostname ?? [])
    .filter((name) => zones.some((zone) => isWithin(name, zone)));
  const fix = settingFix(path, placeholder(`IPv4 address of ${target}`));
  if (routes.includes(target)) {
    const message = `expected another name, got ${formatValue(target)}, the host name of a route; its CNAME would point to itself`;
    return [{ path, message, ...fix }];
  }
  // Cloudflare answers a CNAME at the apex with the addresses of its target.
  const flattened = dns.provider?.name === "cloudflare" ? providerZones(dns) : [];
  const apex = routes.find((name) => zones.includes(name) && !flattened.includes(name));
  if (apex === undefined) return [];
  const message = `expected an IPv4 address, got ${formatValue(target)}; the route ${apex} is the apex of a zone, which cannot be a CNAME`;
  return [{ path, message, ...fix }];
}

/** Checks the zones and the server of `dns.provider`, and the target of the records. */
export const dnsProvider: Check = (settings) => {
  const provider = settings.dns?.provider;
  const server = provider?.name === "rfc2136" ? provider.server : undefined;
  return [
    ...zoneProblems(settings),
    ...unreachableServer("dns.provider.server", server, settings),
    ...targetProblems(settings),
  ];
};

/** Checks the form of the secret `dnsToken`. No message contains its value. */
export function dnsTokenProblems({ dns }: PartialSettings, token = ""): readonly Problem[] {
  const name = dns?.provider?.name;
  const text = token.trim();
  if (name === undefined || text === "") return [];
  const [isValid, expected] =
    name === "rfc2136"
      ? [
          z.base64().safeParse(text).success,
          "the secret of the TSIG key in base64, without its name",
        ]
      : [/^[\w.-]+$/.test(text), "an API token of Cloudflare, without 'Bearer' and quotes"];
  if (isValid) return [];
  const message = `expected ${expected}, got other characters`;
  return [{ path: "dnsToken", message, ...secretFix("hybrid:dnsToken") }];
}
