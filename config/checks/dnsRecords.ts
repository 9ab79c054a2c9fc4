import { featureHostnames, listenerHostnames } from "../planning/apps";
import { zoneProblems } from "../planning/zones/plan";
import { appsOf } from "./apps";
import { type Check, vpsNodesOf } from "./check";

/** Rejects invalid records, and records that conflict with each other or with those of the program. */
export const dnsRecords: Check = (settings) => {
  const { dns = {}, gateway, inference, features = [] } = settings;
  const hostnames = (gateway?.hostnames ?? []).flatMap((hostname) => hostname ?? []);
  const apps = appsOf(settings).map(({ app }) => app);
  const routes = [inference, ...apps, ...featureHostnames(settings)].flatMap(
    (service) => service?.hostname ?? [],
  );
  return zoneProblems(dns, {
    hostnames: [...hostnames, ...routes],
    routes,
    proxied: inference?.hostname === undefined ? [] : [inference.hostname],
    certificates: listenerHostnames({ gateway: { hostnames }, dns, apps, features }),
    addresses: vpsNodesOf(settings).map(({ node }) => node.primaryIpv4?.address),
  });
};
