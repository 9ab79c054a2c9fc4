import { containers } from "../../../catalog/containers";
import { images } from "../../../catalog/images";
import { resourcesOf } from "../../../catalog/values";
import { authorityOf, clusterIssuerName } from "../../../config/names/clusterIssuer";
import type { PlannedObject } from "../../../base/kubernetes/object";
import { ciliumPolicy } from "../../../base/kubernetes/ciliumPolicy";
import { tcp } from "../../../config/names/networkRules";
import { homeCertificateNames, homeNamespace } from "../../../config/model/network/appAccess";
import type { HomeAccess } from "../model";
import { placementOf } from "../../../config/model/nodes/placement";
import type { Settings } from "../../../config/sections/settings";
import { labelsOf } from "../../apps/components/appNames";
import { backendRules } from "../../apps/components/routeRules";
import { dnsRules, tunnelRules } from "./clientRules";
import { homeDaemon, homeObject } from "./daemonSet";
import { proxyName, proxyPort, proxyTunnelPort } from "./names";
import {
  certificateName,
  configurationName,
  directories,
  type HomeRoute,
  proxyConfiguration,
  proxyScript,
} from "./proxyFiles";
import { resolvedAtHome } from "./resolver";

export type HomeSettings = Pick<Settings, "certificates" | "cluster" | "dns" | "nodes">;

/**
 * The part of a Service's spec that opens its ports on the addresses of the home nodes. A node delivers only to its
 * own pods, which keeps the address of the client for the network policy.
 */
export const onHomeAddresses = ({ addresses }: Pick<HomeAccess, "addresses">) => ({
  externalIPs: [...addresses],
  externalTrafficPolicy: "Local",
});

const secretName = `${proxyName}-tls`;

const proxyPolicy = (routes: readonly HomeRoute[], home: HomeAccess) => ({
  endpointSelector: { matchLabels: labelsOf(proxyName) },
  // Networks match neither pods nor nodes.
  ingress: [
    {
      fromCIDR: home.clientCidrs,
      toPorts: [tcp(proxyPort)],
    },
    ...tunnelRules(home, [tcp(proxyTunnelPort)]),
  ],
  egress: [
    ...dnsRules(home),
    ...backendRules(
      routes.flatMap(({ name, hostnames, port: main, paths = [], external }) =>
        [...new Set([main, ...paths.map(({ port }) => port)])].map((port) => ({
          hostnames,
          namespace: name,
          pods: { labels: external?.[port === main ? "front" : "pods"] ?? labelsOf(name), port },
        })),
      ),
    ),
  ],
});

/** The objects of the home proxy, in the order of their creation. */
export const proxyObjects = (
  settings: HomeSettings,
  routes: readonly HomeRoute[],
  home: HomeAccess,
): readonly PlannedObject[] => [
  // Pulumi does not wait for it: a new zone is delegated only after the first run.
  homeObject("cert-manager.io/v1", "Certificate", proxyName, {
    spec: {
      secretName,
      dnsNames: homeCertificateNames(
        settings.dns,
        routes.flatMap(({ hostnames }) => hostnames),
      ),
      issuerRef: {
        kind: "ClusterIssuer",
        name: clusterIssuerName(authorityOf(settings.certificates)),
      },
      additionalOutputFormats: [{ type: "CombinedPEM" }],
    },
  }),
  ciliumPolicy({
    metadata: { name: proxyName, namespace: homeNamespace },
    spec: proxyPolicy(routes, home),
  }),
  ...homeDaemon({
    name: proxyName,
    placement: placementOf(settings),
    files: { [configurationName]: proxyConfiguration(routes, home) },
    pod: { automountServiceAccountToken: false, ...resolvedAtHome(homeNamespace, home) },
    container: {
      image: images.caddy,
      command: ["/bin/sh", "-c", proxyScript],
      // The image sets them to directories that are read-only here.
      env: ["HOME", "XDG_CONFIG_HOME", "XDG_DATA_HOME"].map((name) => ({
        name,
        value: directories.state,
      })),
      ports: [{ name: "https", containerPort: proxyPort, protocol: "TCP" }],
      readinessProbe: { tcpSocket: { port: proxyPort }, timeoutSeconds: 5 },
      resources: resourcesOf(containers.homeProxy),
      // As directories: Kubernetes does not update files that are mounted with `subPath`.
      volumeMounts: Object.entries(directories).map(([name, mountPath]) => ({
        name,
        mountPath,
        ...(name !== "state" && { readOnly: true }),
      })),
    },
    volumes: [
      {
        name: "certificate",
        secret: {
          secretName,
          optional: true,
          defaultMode: 0o440,
          items: [{ key: certificateName, path: certificateName }],
        },
      },
      { name: "state", emptyDir: { sizeLimit: "16Mi" } },
    ],
  }),
  homeObject("v1", "Service", proxyName, {
    spec: {
      selector: labelsOf(proxyName),
      ports: [{ name: "https", port: 443, targetPort: proxyPort, protocol: "TCP" }],
      ...onHomeAddresses(home),
    },
  }),
  ...(home.tunnel === undefined
    ? []
    : [
        homeObject("v1", "Service", `${proxyName}-tunnel`, {
          spec: {
            clusterIP: home.tunnel.proxyAddress,
            selector: labelsOf(proxyName),
            ports: [{ name: "https", port: 443, targetPort: proxyTunnelPort, protocol: "TCP" }],
          },
        }),
      ]),
];
