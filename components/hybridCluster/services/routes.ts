import {
  featureHostnames,
  tenantListenersOf,
} from "../../../config/model/network/gatewayListeners";
import type { Settings } from "../../../config/sections/settings";
import { inferenceLabels, inferenceNamespace, proxyPort } from "../../gpuInference/names";
import { type Route, allDeclared } from "../../shared/routing/declarations";

export type RouteSettings = Pick<Settings, "gateway"> &
  Partial<Pick<Settings, "inference" | "features">>;

/** The routes that serve one of these host names. The wildcard of a route matches one label or more. */
export const routesFor = (hosts: readonly string[], routes: readonly Route[]): readonly Route[] =>
  hosts.flatMap((host) => {
    const exact = routes.filter(({ hostnames }) => hostnames.includes(host));
    if (exact.length > 0) return exact;
    return routes.filter(({ hostnames }) =>
      hostnames.some((name) => name.startsWith("*.") && host.endsWith(name.slice(1))),
    );
  });

/** The routes of the Gateway, once the program has created all of them. Sorted, for a stable policy. */
export async function allRoutes(settings: RouteSettings): Promise<readonly Route[]> {
  const routes = [...(await allDeclared(settings)).routes];
  const hostname = settings.inference?.hostname;
  if (hostname !== undefined) {
    const pods = { labels: inferenceLabels, port: proxyPort };
    routes.push({ hostnames: [hostname], namespace: inferenceNamespace, pods });
  }
  for (const { plan } of settings.features ?? []) {
    for (const { hostname: name, namespace, pods } of plan.routes ?? []) {
      routes.push({ hostnames: [name], namespace, pods });
    }
  }
  for (const {
    hostname: name,
    namespaces: [namespace = ""],
  } of tenantListenersOf(settings)) {
    routes.push({ hostnames: [name], namespace, pods: undefined, isTenant: true });
  }
  // Other host names of features, and routes that the program does not create. A wildcard also covers hosts elsewhere.
  const others = [
    ...settings.gateway.hostnames,
    ...featureHostnames(settings).map((feature) => feature.hostname),
  ].filter((name) => !name.startsWith("*.") && routesFor([name], routes).length === 0);
  routes.push({ hostnames: others, namespace: "", pods: undefined });
  const key = ({ namespace, hostnames, pods }: Route): string =>
    `${[namespace, ...hostnames].join(" ")}\0${pods?.port}`;
  return routes.toSorted((left, right) => (key(left) < key(right) ? -1 : 1));
}
