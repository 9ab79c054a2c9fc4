import { httpRule } from "../model/calls";
import { isExternal } from "../model/external";
import {
  destinationRules,
  destinationsOf,
  isNetwork,
} from "../../../config/model/network/destinations";
import {
  ownNameRules,
  podsOf,
  portRule,
  publicAddresses,
  tcp,
} from "../../../config/names/networkRules";
import { servedPorts } from "../model/ports";
import { portsOf } from "../../../config/model/network/ports";
import { type App, frontPort } from "../model/apps";
import { destinationsBesideVpn, type Vpn, vpnPort } from "../model/vpn";
import { isHomeOnly } from "../../../config/model/network/appAccess";
import { hybridPlacement } from "../../../config/model/nodes/placement";
import { fromKnative, scalesToZero, toKourier } from "../model/scaleToZero";
import { homePods, proxyName } from "../../homeAccess/components/names";
import { dnsRules, dnsRulesFor, tunnelRules } from "../../homeAccess/components/clientRules";
import { backendRules, namespaced, tenantRules } from "./routeRules";
import type { Route } from "../../../components/shared/routing/declarations";
import { homeOf } from "./home";
import { routesFor } from "../../../components/hybridCluster/services/routes";

/** The applications and features that it calls. */
const podRules = ({ calls, callsKourier, extension }: App) => [
  ...(calls.length > 0 ? [{ toEndpoints: calls.map(namespaced) }] : []),
  ...(callsKourier ? [toKourier] : []),
  ...(extension?.egress ?? []).map(({ namespace, labels, port }) => ({
    toEndpoints: [podsOf(namespace, labels)],
    toPorts: [tcp(port)],
  })),
];

/** Holds without Gluetun's own firewall: only the tunnel's port leads to the internet, and no query for its names. */
function vpnEgressRules(app: App, vpn: Vpn) {
  const port = vpnPort(vpn);
  const { protocol = "udp" } = vpn;
  return [
    ...dnsRulesFor(app.home, "**.cluster.local"),
    ...(port === undefined
      ? []
      : [{ ...publicAddresses, toPorts: [portRule({ port, protocol })] }]),
    ...destinationRules(destinationsBesideVpn(app)),
    ...podRules(app),
  ];
}

function egressRules(app: App, routes: readonly Route[]) {
  if (app.vpn !== undefined) return vpnEgressRules(app, app.vpn);
  const { egress, site, extension, home, placement = hybridPlacement } = app;
  const targets = [egress, extension?.hosts ?? []].flat();
  const destinations = destinationsOf(targets);
  const hosts = destinations.filter((destination) => !isNetwork(destination));
  const overHttps = hosts
    .filter(({ port }) => port === undefined || (port.port === 443 && port.protocol === "tcp"))
    .map(({ host }) => host);
  // Cilium learns the addresses of host names only from queries that a DNS rule matches.
  const observed = dnsRulesFor(home, "*");
  const hasInternet = targets.includes("internet");
  const called = hasInternet ? routes : routesFor(overHttps, routes);
  return [
    ...(hosts.length > 0 ? observed : dnsRules(home)),
    ...(hasInternet ? [publicAddresses] : []),
    ...(hasInternet || called.length > 0 ? ownNameRules(app.proxyAddress) : []),
    ...destinationRules(destinations),
    ...podRules(app),
    // The Gateway runs only at the site of the entry.
    ...(site === placement.entrySite ? [...backendRules(called), ...tenantRules(called)] : []),
  ];
}

/** Lets other applications connect to the ports of an application; to any port if it names none. */
export function callerRule(app: App, callers: readonly string[]) {
  const port = frontPort(app);
  const toPorts = [...(port === undefined ? [] : [tcp(port)]), ...portsOf(app).map(portRule)];
  return { fromEndpoints: callers.map(namespaced), ...(toPorts.length > 0 && { toPorts }) };
}

/** Lets an application send only some requests, to the HTTP port. Cilium's Envoy answers others with 403. */
export function limitedCallerRules(app: App, caller: string, requests: readonly string[]) {
  const port = frontPort(app);
  if (port === undefined) return [];
  const toPorts = [{ ...tcp(port), rules: { http: requests.map(httpRule) } }];
  return [{ fromEndpoints: [namespaced(caller)], toPorts }];
}

/** The clients of the host names, and those of the published ports. */
const sourcesOf = (app: App) =>
  isHomeOnly(app)
    ? {
        http: { fromEndpoints: [homePods(proxyName)] },
        ports: { fromCIDR: homeOf(app).clientCidrs },
      }
    : {
        // Traffic from the Gateway has this identity.
        http: { fromEntities: ["ingress"] },
        // Not `world`: a connection that another node forwards has the address of that node.
        ports: { fromEntities: ["all"] },
      };

/**
 * Network policy of the namespace of an application.
 *
 * @param callers applications of the stack file that list this one in `calls`
 * @param routes all routes of the Gateway
 * @param limits the allowed requests of the callers that have `paths`
 */
export function policySpec(
  app: App,
  callers: readonly string[],
  routes: readonly Route[] = [],
  limits: ReadonlyMap<string, readonly string[]> = new Map(),
) {
  const unlimited = callers.filter((caller) => !limits.has(caller));
  const { hostnames } = app;
  const port = frontPort(app);
  const published = portsOf(app).filter(({ publicPort }) => publicPort !== undefined);
  const sources = sourcesOf(app);
  // A chart can have several workloads, and the proxy has its own pod.
  const neighbours = isExternal(app) ? [namespaced(app.name)] : [];
  const ingress = [
    ...neighbours.map((pods) => ({ fromEndpoints: [pods] })),
    ...(hostnames.length > 0 && port !== undefined
      ? [{ ...sources.http, toPorts: servedPorts(app).map(tcp) }]
      : []),
    ...(unlimited.length > 0 ? [callerRule(app, unlimited)] : []),
    ...[...limits].flatMap(([caller, requests]) => limitedCallerRules(app, caller, requests)),
    ...published.map((publishedPort) => ({ ...sources.ports, toPorts: [portRule(publishedPort)] })),
    ...(isHomeOnly(app) ? tunnelRules(homeOf(app), published.map(portRule)) : []),
    // The other rules serve the former pods until the first revision is ready.
    ...(scalesToZero(app) ? fromKnative : []),
  ];
  return {
    endpointSelector: {},
    // An empty rule allows nothing. Without any rule, Cilium would allow all ingress.
    ingress: ingress.length > 0 ? ingress : [{}],
    egress: [...egressRules(app, routes), ...neighbours.map((pods) => ({ toEndpoints: [pods] }))],
  };
}
