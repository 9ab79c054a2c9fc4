import type { Gateway, HttpRoute } from "../../../base/kubernetes/kinds/gatewayApi";
import { isStopped } from "../../../platform/apps/model/stopped";
import { covers, gatewayName, terminatesTls } from "../../../config/model/network/gatewayListeners";
import { homeHostnames } from "../../../config/model/network/appAccess";
import { gatewayNames } from "../../../config/model/cluster/hostnames";
import { scalesToZero } from "../../../platform/apps/model/scaleToZero";
import type { Settings } from "../../../config/sections/settings";

export interface Hostname {
  readonly name: string;
  /**
   * - `request`: a service of the stack file that always runs.
   * - `handshake`: it is stopped, a request would wake it, or it is a route of a tenant, of Flux or of `custom/`.
   * - `listener`: a wildcard, or a name without a route. It needs no DNS record.
   * - `undeployed`: a service of the stack file without its route.
   */
  readonly test: "request" | "handshake" | "listener" | "undeployed";
  /** Whether the home proxy serves it. */
  readonly isHomeOnly: boolean;
}

/** The host names of the stack file, and those that the shared Gateway and its routes have besides. */
export function hostnamesOf(
  settings: Settings,
  gateway: Gateway | undefined,
  routes: readonly HttpRoute[],
): readonly Hostname[] {
  const { apps, inference, features = [] } = settings;
  const listeners = [
    ...gatewayNames(settings),
    ...(gateway?.spec?.listeners ?? []).flatMap(({ hostname }) => hostname ?? []),
  ];
  const routed = routes
    .filter((route) => route.spec?.parentRefs?.some(({ name }) => name === gatewayName))
    .flatMap((route) => route.spec?.hostnames ?? [])
    .filter((name) => listeners.some((listener) => covers(listener, name)));
  const services = [
    ...[...apps, inference].flatMap(({ hostname = [] }) => hostname),
    ...features.flatMap(({ plan }) => (plan.routes ?? []).map(({ hostname }) => hostname)),
  ];
  const withoutPods = apps.filter((app) => scalesToZero(app) || isStopped(app));
  const sleeping = new Set(withoutPods.flatMap(({ hostname = [] }) => hostname));
  const atHome = homeHostnames(apps);
  const testOf = (name: string): Hostname["test"] => {
    const isRouted = routed.includes(name) || atHome.includes(name);
    if (name.startsWith("*.")) return "listener";
    if (!services.includes(name)) return isRouted ? "handshake" : "listener";
    if (!isRouted) return "undeployed";
    return sleeping.has(name) ? "handshake" : "request";
  };
  return [...new Set([...listeners, ...routed, ...services])]
    .sort()
    .map((name) => ({ name, test: testOf(name), isHomeOnly: atHome.includes(name) }))
    .filter(({ test }) => test !== "listener" || terminatesTls(settings.gateway));
}
