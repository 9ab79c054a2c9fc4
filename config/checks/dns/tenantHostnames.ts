import { editFix } from "../../problems/fix";
import { covers, tenantListenersOf } from "../../model/network/gatewayListeners";
import { parseZones } from "../../model/dns/parseZones";
import { formatValue } from "../../problems/problem";
import type { Check } from "../common/check";
import { listedApps } from "../common/readApps";

/** Checks that no host name of the owner is a tenant's too. `appHostnames` finds equal names of routes. */
export const tenantHostnames: Check = (settings) => {
  const listeners = tenantListenersOf(settings);
  if (listeners.length === 0) return [];
  const { gateway, inference, dns, features = [] } = settings;
  const named = (path: string, names: readonly (string | undefined)[]) =>
    names.flatMap((name) => (name === undefined ? [] : [{ path, name }]));
  return [
    ...named("gateway.hostnames", gateway?.hostnames ?? []),
    ...named("inference.hostname", [inference?.hostname]),
    ...parseZones(dns ?? {}).zones.flatMap(({ glue }) =>
      named(
        "dns.nameServers",
        glue.map(({ host }) => host),
      ),
    ),
    ...listedApps(settings).flatMap(({ path, app }) =>
      named(`${path}.hostname`, [app.hostname].flat()),
    ),
    ...features.flatMap(({ key, plan: { hostnames = [], routes = [] } }) =>
      named(key, [...new Set([...hostnames, ...routes.map(({ hostname }) => hostname)])]),
    ),
  ].flatMap(({ path, name }) => {
    const listener = listeners.find(({ hostname }) => covers(hostname, name));
    if (listener === undefined || (listener.hostname === name && path !== "gateway.hostnames"))
      return [];
    const message = `expected a host name that no tenant has, got ${formatValue(name)}; the tenant ${listener.tenant} has ${listener.hostname}`;
    return [
      { path, message, ...editFix(`change hybrid:${path}, or the host names of the tenant`) },
    ];
  });
};
