import { changesFix, editFix, entryEditFix, removalFix } from "../../problems/fix";
import { featureHostnames, listenerHostnames } from "../../model/network/gatewayListeners";
import { publicHostnames } from "../../model/network/appAccess";
import { managedZones } from "../../model/dns/managedZones";
import { isWithin } from "../../sections/values/dnsNames";
import { parseZones } from "../../model/dns/parseZones";
import { formatValue, type Problem } from "../../problems/problem";
import { privateNameMessage } from "./privateNames";
import type { Check, PartialSettings } from "../common/check";
import { listedApps } from "../common/readApps";

/** A Gateway has at most 64 listeners, one of which is for HTTP. */
const maximumHostnames = 63;

/** The name of a Secret has 253 characters, with the end `-tls` or `.0-wildcard-tls` in place of `*.`. */
const maximumLengths = { host: 249, wildcard: 240 };

/** The cluster runs without their certificates. `appHostnames` refuses such a name of a route. */
function privateNames({ gateway, certificates }: PartialSettings): readonly Problem[] {
  if (certificates?.acme !== undefined || gateway?.proxy?.tls === false) return [];
  return (gateway?.hostnames ?? []).flatMap((name = "", index): readonly Problem[] => {
    const message = privateNameMessage(name);
    if (message === undefined) return [];
    const path = `gateway.hostnames[${index}]`;
    const fix = changesFix([{ path }], "choose a name below a domain that you own");
    return [{ path, message, ...fix, isWarning: true }];
  });
}

/** Checks that the shared Gateway can serve every host name and get a certificate for it. */
export const gatewayHostnames: Check = (settings) => {
  const { gateway, network, dns } = settings;
  const hostnames = gateway?.hostnames ?? [];
  const { zones } = parseZones(dns ?? {});
  const managed = managedZones(dns ?? {});
  const nameServers = zones.flatMap(({ glue }) => glue.map(({ host }) => host));
  const problems = hostnames.flatMap((name, index): Problem[] => {
    if (name === undefined) return [];
    const path = `gateway.hostnames[${index}]`;
    if (nameServers.includes(name)) {
      const message = `expected a name that is not in hybrid:dns.nameServers, got ${formatValue(name)}; it has the address of only one VPS`;
      return [{ path, message, ...removalFix(path), isWarning: true }];
    }
    if (!name.startsWith("*.") || managed.some((zone) => isWithin(name, zone))) return [];
    const message = `expected a host name without a wildcard, got ${formatValue(name)}; wildcard certificates need a zone in hybrid:dns`;
    return [{ path, message, ...removalFix(path) }];
  });
  problems.push(...privateNames(settings));
  const routed = [
    ...listedApps(settings).flatMap(({ path, app }) =>
      publicHostnames([app]).map((hostname) => ({ path: `${path}.hostname`, hostname })),
    ),
    ...featureHostnames(settings).map(({ key, hostname }) => ({ path: key, hostname })),
  ];
  const own = { hostnames: hostnames.map((name) => name ?? "") };
  const listeners = listenerHostnames({
    gateway: own,
    dns: dns ?? {},
    apps: listedApps(settings).map(({ app }) => app),
    features: settings.features ?? [],
  });
  for (const name of listeners) {
    const maximum = maximumLengths[name.startsWith("*.") ? "wildcard" : "host"];
    if (name.length <= maximum) continue;
    const path = routed.find(({ hostname }) => hostname === name)?.path ?? "gateway.hostnames";
    const message = `expected at most ${maximum} characters, got ${name.length} in ${formatValue(name)}; the Secret of its certificate has a longer name`;
    problems.push({ path, message, ...editFix(`shorten the name in hybrid:${path}`) });
  }
  if (listeners.length > maximumHostnames) {
    const path = "gateway.hostnames";
    const sections = new Set(routed.map((route) => `hybrid:${route.path.replace(/\[.*/, "")}`));
    const message = `expected at most ${maximumHostnames} host names, got ${listeners.length}${listeners.length > hostnames.length ? ` with those of ${[...sections].join(", ")}` : ""}`;
    const fix = entryEditFix("replace host names by a wildcard below a zone of hybrid:dns");
    problems.push({ path, message, ...fix });
  }
  const ports = network?.publishedPorts;
  const hasValidPorts = ports?.every((entry) => entry?.port && entry.protocol) ?? false;
  if (listeners.length === 0 || !hasValidPorts) return problems;
  for (const [port, purpose] of [
    [80, "HTTP-01 challenges"],
    [443, "HTTPS"],
  ] as const) {
    if (ports?.some((entry) => entry?.port === port && entry.protocol === "tcp")) continue;
    problems.push({
      path: "network.publishedPorts",
      message: `expected ${port}/tcp in the list, got none; the Gateway needs it for ${purpose}`,
      ...editFix(`add {protocol: tcp, port: ${port}, description: ${purpose}}`),
    });
  }
  return problems;
};
