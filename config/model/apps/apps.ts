import type { App } from "./app";
import { type ClusterFacts, missingKeys, resolveApp, withOnlySite } from "./resolve";
import type { AppSettings } from "../../sections/app";
import type { Settings } from "../../sections/settings";
import { tenantListenersOf } from "../network/gatewayListeners";
import { publicHostnames } from "../network/homeAccess";
import { queueProxy, scalesToZero } from "./scaleToZero";
import type { DnsSettings } from "../dns/parseZones";
import { managedZones } from "../dns/managedZones";

export type { App };

/** @throws RangeError without an image or a site, which the checks of the stack file refuse */
export function completeAppIn(cluster: ClusterFacts, settings: AppSettings): App {
  if (missingKeys(withOnlySite(settings, cluster)).length === 0)
    return resolveApp(settings, cluster).app;
  throw new RangeError(`apps: ${settings.name}: expected an image and a site`);
}

/** The port of the pod that gets the HTTP requests: that of a feature's proxy, or the application's own. */
export const frontPort = ({ port, extension }: App): number | undefined =>
  extension?.proxy?.port ?? port;

/** The containers beside the main one: those of the stack file, a feature's proxy, and that of Knative. */
export const sidecarsOf = (
  app: Pick<App, "containers" | "extension">,
): readonly { readonly name: string; readonly memoryMiB: number }[] => [
  ...app.containers,
  ...(app.extension?.proxy === undefined ? [] : [app.extension.proxy]),
  ...(scalesToZero(app) ? [{ name: queueProxy.name, memoryMiB: queueProxy.size.requestMiB }] : []),
];

type GatewaySettings = Pick<Settings, "gateway"> & { readonly dns: DnsSettings };

/**
 * Host names of the Gateway's listeners: those of the stack file, and what the routes need. Host names
 * directly below a zone of `dns` share a wildcard certificate; any other one gets its own.
 */
export function listenersFor(
  { gateway, dns }: GatewaySettings,
  routed: readonly string[],
): readonly string[] {
  const hostnames = [...gateway.hostnames];
  const zones = managedZones(dns);
  for (const hostname of routed) {
    const parent = hostname.slice(hostname.indexOf(".") + 1);
    if (hostnames.includes(hostname) || hostnames.includes(`*.${parent}`)) continue;
    hostnames.push(zones.includes(parent) ? `*.${parent}` : hostname);
  }
  return hostnames;
}

/** The host names of the enabled features, each with the key of its section. */
export const featureHostnames = ({
  features = [],
}: Pick<Settings, "features">): readonly { readonly key: string; readonly hostname: string }[] =>
  features.flatMap(({ key, plan }) =>
    [
      ...new Set([
        ...(plan.hostnames ?? []),
        ...[...(plan.routes ?? []), ...(plan.tenantListeners ?? [])].map((route) => route.hostname),
      ]),
    ].map((hostname) => ({ key, hostname })),
  );

/** The listeners for the applications and features of the stack file, and for more host names. */
export const listenerHostnames = (
  { apps = [], ...settings }: GatewaySettings & Partial<Pick<Settings, "apps" | "features">>,
  more: readonly string[] = [],
): readonly string[] => {
  // A tenant never shares a wildcard listener.
  const ofTenants = new Set(tenantListenersOf(settings).map(({ hostname }) => hostname));
  const routed = [
    ...publicHostnames(apps),
    ...featureHostnames(settings).map(({ hostname }) => hostname),
    ...more,
  ].filter((hostname) => !ofTenants.has(hostname));
  return [...listenersFor(settings, routed), ...ofTenants];
};
