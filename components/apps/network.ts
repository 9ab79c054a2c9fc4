import { privateNetworks } from "../../config/specialNetworks";
import { type AppPort, portsOf } from "../../config/planning/appPorts";
import { type App, frontPort } from "../../config/planning/apps";
import { type HomeAccess, isHomeOnly } from "../../config/planning/homeAccess";
import { isAddress } from "../../config/planning/hostnames";
import { hybridPlacement } from "../../config/planning/placement";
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

const podsOf = (namespace: string, labels: Readonly<Record<string, string>>) => ({
  matchLabels: { "k8s:io.kubernetes.pod.namespace": namespace, ...labels },
});

const namespaced = (namespace: string) => podsOf(namespace, {});

const portRule = ({ port, protocol }: AppPort) => ({
  ports: [{ port: String(port), protocol: protocol.toUpperCase() }],
});

const tcp = (port: number) => portRule({ port, protocol: "tcp" });

const dns = {
  toEndpoints: [
    {
      matchLabels: {
        "k8s:io.kubernetes.pod.namespace": "kube-system",
        "k8s:k8s-app": "kube-dns",
      },
    },
  ],
  toPorts: [{ ports: ["UDP", "TCP"].map((protocol) => ({ port: "53", protocol })) }],
};

/** The cluster's CoreDNS, and the home resolver for the pods that use it. */
export const dnsRules = (home: HomeAccess | undefined) =>
  home?.resolver === undefined ? [dns] : [dns, resolverRule];

/** The Gateway listens on the addresses of nodes. Rules for networks and host names never match nodes. */
const gateway = { toEntities: ["host", "remote-node"], toPorts: [tcp(443)] };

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

const internet = [
  {
    toCIDRSet: [
      {
        cidr: "0.0.0.0/0",
        except: [...privateNetworks.map(({ cidr }) => cidr), "169.254.0.0/16"].filter(
          (cidr) => !cidr.includes(":"),
        ),
      },
    ],
  },
  gateway,
];

function egressRules(
  { egress, calls, site, extension, home, placement = hybridPlacement }: App,
  routes: readonly Route[],
) {
  const added = (extension?.hosts ?? []).map((host) => (isAddress(host) ? `${host}/32` : host));
  const targets = [...new Set([egress, added].flat())];
  const networks = targets.filter((target) => target.includes("/"));
  const hosts = targets.filter((target) => target.includes(".") && !networks.includes(target));
  // Cilium learns the addresses of host names only from queries that a DNS rule matches.
  const observed = dnsRules(home).map((rule) => ({
    ...rule,
    toPorts: rule.toPorts.map((ports) => ({ ...ports, rules: { dns: [{ matchPattern: "*" }] } })),
  }));
  const hasInternet = targets.includes("internet");
  const called = hasInternet ? routes : routesFor(hosts, routes);
  return [
    ...(hosts.length > 0 ? observed : dnsRules(home)),
    ...(hasInternet ? internet : []),
    ...(!hasInternet && called.length > 0 ? [gateway] : []),
    ...(networks.length > 0 ? [{ toCIDR: networks }] : []),
    ...(hosts.length > 0 ? [{ toFQDNs: hosts.map((matchName) => ({ matchName })) }] : []),
    ...(calls.length > 0 ? [{ toEndpoints: calls.map(namespaced) }] : []),
    ...(extension?.egress ?? []).map(({ namespace, labels, port }) => ({
      toEndpoints: [podsOf(namespace, labels)],
      toPorts: [tcp(port)],
    })),
    // The Gateway runs only at the site of the entry.
    ...(site === placement.entrySite ? backendRules(called) : []),
  ];
}

/** Lets other applications connect to the ports of an application; to any port if it names none. */
export function callerRule(app: App, callers: readonly string[]) {
  const port = frontPort(app);
  const toPorts = [...(port === undefined ? [] : [tcp(port)]), ...portsOf(app).map(portRule)];
  return { fromEndpoints: callers.map(namespaced), ...(toPorts.length > 0 && { toPorts }) };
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
 */
export function policySpec(app: App, callers: readonly string[], routes: readonly Route[] = []) {
  const { hostnames } = app;
  const port = frontPort(app);
  const published = portsOf(app).filter(({ publicPort }) => publicPort !== undefined);
  const sources = sourcesOf(app);
  const ingress = [
    ...(hostnames.length > 0 && port !== undefined
      ? [{ ...sources.http, toPorts: [tcp(port)] }]
      : []),
    ...(callers.length > 0 ? [callerRule(app, callers)] : []),
    ...published.map((one) => ({ ...sources.ports, toPorts: [portRule(one)] })),
  ];
  return {
    endpointSelector: {},
    // An empty rule allows nothing. Without any rule, Cilium would allow all ingress.
    ingress: ingress.length > 0 ? ingress : [{}],
    egress: egressRules(app, routes),
  };
}

/**
 * @param listeners host names of the Gateway's listeners
 * @param servicePorts the HTTP port of the Service, if it has one
 */
export function routeSpec(
  { name, hostnames }: Pick<App, "name" | "hostnames">,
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
      {
        matches: [{ path: { type: "PathPrefix", value: "/" } }],
        backendRefs: servicePorts.map((port) => ({ name, port })),
      },
    ],
  };
}
