import { httpRule } from "../../config/sections/values/appCalls";
import { isExternal } from "../../config/model/apps/external";
import { visitorFilters } from "../../config/base/kubernetes/visitorHeaders";
import {
  destinationRules,
  destinationsOf,
  isNetwork,
} from "../../config/model/network/destinations";
import {
  dns,
  ownNameRules,
  podsOf,
  portRule,
  publicAddresses,
  tcp,
} from "../../config/base/kubernetes/networkRules";
import { type PathRoute, portsOf, servedPorts } from "../../config/model/apps/ports";
import { type App, frontPort } from "../../config/model/apps/apps";
import { destinationsBesideVpn, type Vpn, vpnPort } from "../../config/model/apps/vpn";
import { type HomeAccess, isHomeOnly } from "../../config/model/network/homeAccess";
import { hybridPlacement } from "../../config/model/nodes/placement";
import { fromKnative, scalesToZero, toKourier } from "../../config/model/apps/scaleToZero";
import { homePods, proxyName } from "../home/names";
import { resolverRule } from "../home/resolver";
import {
  gatewayName,
  gatewayNamespace,
  listenerFor,
  type ProxySettings,
} from "../platform/gateway";
import type { Route } from "./declarations";
import { homeOf } from "./home";
import { routesFor } from "./routes";

export const namespaced = (namespace: string) => podsOf(namespace, {});

/** The cluster's CoreDNS, and the home resolver for the pods that use it. */
export const dnsRules = (home: HomeAccess | undefined) =>
  home?.resolver === undefined ? [dns] : [dns, resolverRule];

/**
 * For a client on the Gateway's own node, Envoy applies the client's egress policy to the backend pod
 * (cilium#47768). The ingress policy of an application still denies direct connections. Not `toServices`:
 * some versions of Cilium open the port of every destination while the Service does not exist.
 */
export const backendRules = (routes: readonly Route[]) =>
  [...new Set(routes)].flatMap(({ namespace, pods }) =>
    pods === undefined
      ? []
      : [{ toEndpoints: [podsOf(namespace, pods.labels)], toPorts: [tcp(pods.port)] }],
  );

/** The same for tenants, whose pods and ports the program does not know. */
export function tenantRules(routes: readonly Route[]) {
  const namespaces = new Set(routes.flatMap((route) => (route.isTenant ? [route.namespace] : [])));
  return namespaces.size > 0 ? [{ toEndpoints: [...namespaces].map(namespaced) }] : [];
}

/** The rules for DNS, for the names of a pattern only. */
export const dnsRulesFor = (home: HomeAccess | undefined, matchPattern: string) =>
  dnsRules(home).map((rule) => ({
    ...rule,
    toPorts: rule.toPorts.map((ports) => ({ ...ports, rules: { dns: [{ matchPattern }] } })),
  }));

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
  const hosts = destinations.filter((one) => !isNetwork(one));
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

/** Admits the pods that forward clients from outside the LAN, if the cluster has them. */
export const tunnelRules = (
  { tunnel }: HomeAccess,
  toPorts: readonly ReturnType<typeof portRule>[],
) =>
  tunnel === undefined || toPorts.length === 0
    ? []
    : [{ fromEndpoints: [podsOf(tunnel.namespace, tunnel.labels)], toPorts }];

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
    ...published.map((one) => ({ ...sources.ports, toPorts: [portRule(one)] })),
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

/** A path with the Service that has its port. */
export type PathBackend = PathRoute & {
  readonly service: string;
  /** Of its pods. Default: those of the route. */
  readonly labels?: Readonly<Record<string, string>>;
};

const below = (value: string) => [{ path: { type: "PathPrefix", value } }];

/**
 * @param listeners host names of the Gateway's listeners
 * @param servicePorts the HTTP port of the Service, if it has one
 */
export function routeSpec(
  {
    name,
    hostnames,
    paths = [],
    backend = { name },
  }: Pick<App, "name" | "hostnames"> & {
    readonly paths?: readonly PathBackend[];
    readonly backend?: { readonly name: string; readonly namespace?: string } | undefined;
  },
  listeners: readonly string[],
  servicePorts: readonly number[] = [80],
  proxy?: ProxySettings,
) {
  const sections = new Set(hostnames.map((hostname) => listenerFor(hostname, listeners, proxy)));
  return {
    // Without a section, the plain HTTP listener would serve the route too.
    parentRefs: [...sections].map((sectionName) => ({
      name: gatewayName,
      namespace: gatewayNamespace,
      sectionName,
    })),
    hostnames: [...hostnames],
    rules: [
      { matches: below("/"), backendRefs: servicePorts.map((port) => ({ ...backend, port })) },
      ...paths.map(({ path, service, port }) => ({
        matches: below(path),
        backendRefs: [{ name: service, port }],
      })),
    ].map((rule) => ({ ...rule, filters: visitorFilters(proxy?.proxy) })),
  };
}
