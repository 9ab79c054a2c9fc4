import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { type ContainerResources, resourcesOf } from "../../catalog/values";
import { containerSecurity, nonRootPod } from "../../base/kubernetes/containerSecurity";
import type { Settings } from "../../config/sections/settings";
import { onSite } from "../../config/names/siteLabel";
import { parseVersion } from "../../base/versions";
import { placementOf } from "../../config/model/nodes/placement";
import { publicNameServerStrategy } from "../../migrations/state/nameServers";
import { noEvictionTolerations } from "../shared/workloads/placement";
import { configHashKey } from "../shared/workloads/configHash";
import { apiPort, databaseClientLabel, dnsPort, type NameServerRole, pdnsLabels } from "./names";
import {
  configMapName,
  configurationDirectory,
  secretDirectory,
  secretName,
  socketDirectory,
} from "./nameServerConfiguration";
import { secretFileName } from "./powerdns/configuration";

/** The image of a PowerDNS release. Each minor version has its own repository. */
export function powerDnsImage(version: string): string {
  const { major, minor } = parseVersion(version);
  return `docker.io/powerdns/pdns-auth-${major}${minor}:${version}`;
}

function serverResources({ serverMemoryMiB }: Settings["dns"]): ContainerResources {
  return resourcesOf({
    requestMillicores: 50,
    requestMiB: serverMemoryMiB,
    limitMiB: serverMemoryMiB,
  });
}

/** A node with a name server, and its public address. */
export interface PublicEndpoint {
  readonly node: string;
  readonly address: pulumi.Input<string>;
}

type NameServerSettings = Pick<Settings, "dns"> & Partial<Pick<Settings, "cluster" | "nodes">>;

const roleOf = (endpoint: PublicEndpoint | undefined): NameServerRole =>
  endpoint === undefined ? "api" : "server";

type PodTemplate = k8s.types.input.core.v1.PodTemplateSpec;

const dnsPorts = (["UDP", "TCP"] as const).map((protocol) => ({
  name: `dns-${protocol.toLowerCase()}`,
  protocol,
}));

const labelsOf = (endpoint: PublicEndpoint | undefined): Record<string, string> => ({
  ...pdnsLabels(roleOf(endpoint)),
  ...(endpoint !== undefined && { "hybrid.cluster/node": endpoint.node }),
});

/**
 * Port 53 on the public address of a name server. Not a host port: Cilium sends its replies to other nodes outside
 * KubeSpan, where they are lost. A pod's own node translates an external IP, so the query uses the pod network.
 */
export const nameServerServiceSpec = (
  endpoint: PublicEndpoint,
): k8s.types.input.core.v1.ServiceSpec => ({
  selector: labelsOf(endpoint),
  externalIPs: [endpoint.address],
  ports: dnsPorts.map((port) => ({ ...port, port: 53, targetPort: dnsPort })),
  // The pod of a node that is not ready can still answer, and no other pod can take its place.
  publishNotReadyAddresses: true,
});

function podTemplate(
  settings: NameServerSettings,
  labels: Record<string, string>,
  configurationHash: pulumi.Input<string>,
  endpoint?: PublicEndpoint,
): PodTemplate {
  const { dns } = settings;
  const role = roleOf(endpoint);
  const volume = (name: string, mountPath: string, subPath?: string) => ({
    name,
    mountPath,
    readOnly: true,
    ...(subPath !== undefined && { subPath }),
  });
  // TCP probe only: PowerDNS still answers from its cache when the database is down.
  const tcpProbe = { tcpSocket: { port: endpoint === undefined ? apiPort : dnsPort } };
  return {
    metadata: {
      labels: { ...labels, ...databaseClientLabel },
      annotations: { [configHashKey]: configurationHash },
    },
    spec: {
      ...(endpoint === undefined
        ? { nodeSelector: onSite(placementOf(settings).core) }
        : {
            nodeSelector: { "kubernetes.io/hostname": endpoint.node },
            tolerations: noEvictionTolerations.map((toleration) => ({ ...toleration })),
          }),
      priorityClassName: "system-cluster-critical",
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      securityContext: nonRootPod(953, { runAsGroup: 953, fsGroup: 953 }),
      containers: [
        {
          name: "pdns",
          image: powerDnsImage(dns.versions.powerDns),
          // The default entrypoint enables the API for every client.
          command: ["/usr/local/sbin/pdns_server", `--config-dir=${configurationDirectory}`],
          ports:
            endpoint === undefined
              ? [{ name: "api", containerPort: apiPort, protocol: "TCP" }]
              : dnsPorts.map((port) => ({ ...port, containerPort: dnsPort })),
          livenessProbe: { ...tcpProbe, periodSeconds: 10, timeoutSeconds: 5 },
          readinessProbe: { ...tcpProbe, periodSeconds: 5, timeoutSeconds: 5 },
          resources: serverResources(dns),
          // The binary has this file capability. Without it in the bounding set, `exec` fails.
          securityContext: containerSecurity({ capabilities: ["NET_BIND_SERVICE"] }),
          volumeMounts: [
            volume("configuration", `${configurationDirectory}/pdns.conf`, "pdns.conf"),
            volume("configuration", "/etc/my.cnf", "my.cnf"),
            volume("secret", secretDirectory),
            { name: "sockets", mountPath: socketDirectory },
          ],
        },
      ],
      volumes: [
        { name: "configuration", configMap: { name: configMapName(role) } },
        {
          name: "secret",
          secret: {
            secretName: secretName(role),
            defaultMode: 0o440,
            items: [{ key: secretFileName, path: secretFileName }],
          },
        },
        { name: "sockets", emptyDir: { medium: "Memory", sizeLimit: "1Mi" } },
      ],
    },
  };
}

/**
 * Deployment with one PowerDNS pod.
 *
 * @param endpoint address of a public name server. Without it, the pod serves the API
 */
export function nameServerSpec(
  settings: NameServerSettings,
  configurationHash: pulumi.Input<string>,
  endpoint?: PublicEndpoint,
): k8s.types.input.apps.v1.DeploymentSpec {
  const labels = labelsOf(endpoint);
  return {
    replicas: 1,
    // The API must stay available, because powerdns-operator does not retry a failed change.
    strategy: { type: endpoint === undefined ? "RollingUpdate" : publicNameServerStrategy },
    // Cilium must forward to the new pod before the next name server stops.
    ...(endpoint !== undefined && { minReadySeconds: 5 }),
    selector: { matchLabels: labels },
    template: podTemplate(settings, labels, configurationHash, endpoint),
  };
}
