import { featureHostnames, listenerHostnames } from "../planning/apps";
import { homeCertificateNames, homeHostnames, publicHostnames } from "../planning/homeAccess";
import { isAddress } from "../planning/hostnames";
import { topologyOf } from "../planning/topology";
import { zoneProblems } from "../planning/zones/plan";
import { appsOf } from "./apps";
import type { Check, PartialSettings } from "./check";

/** The addresses to which the records of routes point; undefined for one that the stack file does not name. */
function targetsOf(settings: PartialSettings): readonly (string | undefined)[] {
  const { entry } = topologyOf(settings);
  const target = settings.dns?.target ?? entry.address;
  if (target !== undefined) return [isAddress(target) ? target : undefined];
  return entry.nodes.map((node) =>
    node.site === "home"
      ? node.address
      : node.site === "vps"
        ? node.primaryIpv4?.address
        : undefined,
  );
}

/** Rejects invalid records, and records that conflict with each other or with those of the program. */
export const dnsRecords: Check = (settings) => {
  const { dns = {}, gateway, inference, features = [] } = settings;
  const hostnames = (gateway?.hostnames ?? []).flatMap((hostname) => hostname ?? []);
  const apps = appsOf(settings).map(({ app }) => app);
  const routes = [
    ...(inference?.hostname === undefined ? [] : [inference.hostname]),
    ...publicHostnames(apps),
    ...featureHostnames(settings).map(({ hostname }) => hostname),
  ];
  return zoneProblems(dns, {
    hostnames: [...hostnames, ...routes],
    routes,
    proxied: inference?.hostname === undefined ? [] : [inference.hostname],
    certificates: [
      ...listenerHostnames({ gateway: { hostnames }, dns, apps, features }),
      ...homeCertificateNames(dns, homeHostnames(apps)),
    ],
    hasOwnAuthority: settings.certificates?.acme !== undefined,
    addresses: targetsOf(settings),
  });
};
