import { createHash } from "node:crypto";
import type { Settings } from "../../config/sections/settings";
import { type ContainerResources, resourcesOf } from "../../catalog/values";
import { containers } from "../../catalog/containers";
import { charts } from "../../catalog";
import { topologyOf } from "../../config/model/nodes/topology";
import { livenessCommand } from "./galera/liveness";
import { galeraProviderOptions } from "../../config/model/dns/galeraOptions";
import { serverConfiguration, serverSettings } from "./galera/serverConfiguration";
import { startCommand } from "./galera/start";
import { passwordKey, passwordSecret } from "./names";
import { noEvictionTolerations, onNodes } from "../shared/workloads/placement";
import { configHashKey } from "../shared/workloads/configHash";

interface Probe {
  readonly timeoutSeconds: 5;
  readonly periodSeconds: number;
  readonly failureThreshold: number;
}

/** The memory request equals the limit, so other pods cannot take the memory. */
function databaseResources({ databaseMemoryMiB }: Settings["dns"]): ContainerResources {
  return resourcesOf({
    requestMillicores: 250,
    requestMiB: databaseMemoryMiB,
    limitMiB: databaseMemoryMiB,
  });
}

/** Port of the agent's probe endpoints in each Galera pod. */
const agentProbePort = 5566;

/** A probe makes two calls of up to one second each. The operator's default timeout is one second. */
const probe = (periodSeconds: number, failureThreshold: number): Probe => ({
  timeoutSeconds: 5,
  periodSeconds,
  failureThreshold,
});

const operatorImage = `ghcr.io/mariadb-operator/mariadb-operator:${charts.mariaDbOperator.version}`;

/** The Galera cluster: one Galera node on each quorum node. Each has a full copy of the data. */
export function mariaDbSpec(
  settings: Pick<Settings, "dns" | "nodes"> & Partial<Pick<Settings, "cluster">>,
) {
  const { dns } = settings;
  const { quorum, core } = topologyOf(settings);
  const { versions } = dns;
  const resources = databaseResources(dns);
  const nodeNames = quorum.map(({ name }) => name);
  const spec = {
    image: `docker.io/library/mariadb:${versions.mariaDb}`,
    command: startCommand(),
    replicas: 3,
    rootPasswordSecretKeyRef: { name: passwordSecret("root"), key: passwordKey },
    storage: {
      size: `${String(dns.databaseGiB)}Gi`,
      // The only storage class that is available on both sites.
      storageClassName: "local-path",
      pvcRetentionPolicy: { whenDeleted: "Retain", whenScaled: "Retain" },
    },
    myCnf: serverConfiguration(serverSettings(dns)),
    // KubeSpan encrypts traffic between nodes. With TLS, the certificates would expire if the operator
    // stopped renewing them.
    tls: { enabled: false },
    // With metrics enabled, the operator fails unless the CRDs of Prometheus Operator are installed.
    metrics: { enabled: false },
    affinity: { antiAffinityEnabled: true, nodeAffinity: onNodes(nodeNames, core) },
    tolerations: noEvictionTolerations,
    priorityClassName: "system-cluster-critical",
    // The operator's default allows evicting two of three pods. It applies this value only on creation.
    podDisruptionBudget: { maxUnavailable: 1 },
    // The images of agent and init container are set below and change only with this program.
    updateStrategy: { type: "ReplicasFirstPrimaryLast", autoUpdateDataPlane: false },
    resources,
    // The operator's default liveness probe kills a Galera node without quorum after a minute.
    // `standaloneProbes` enables custom liveness and startup probes, also without replication.
    replication: { enabled: false, standaloneProbes: true },
    // Allows 30 minutes for a full state transfer over the home uplink.
    startupProbe: { httpGet: { path: "/liveness", port: agentProbePort }, ...probe(10, 180) },
    livenessProbe: { exec: { command: livenessCommand }, ...probe(10, 6) },
    readinessProbe: probe(10, 3),
    galera: {
      enabled: true,
      sst: "mariabackup",
      // A Galera node still answers queries while it sends a state transfer.
      availableWhenDonor: true,
      providerOptions: galeraProviderOptions(dns.galera),
      primary: { autoFailover: true },
      // Otherwise each Galera node gets a second volume of the default storage class.
      config: { reuseStorageVolume: true },
      initContainer: {
        image: operatorImage,
        resources: resourcesOf(containers.galeraInit),
      },
      initJob: { resources },
      agent: {
        image: operatorImage,
        kubernetesAuth: { enabled: true },
        resources: resourcesOf(containers.galeraAgent),
      },
      recovery: {
        // Defaults to false when another key of this block is set.
        enabled: true,
        // With a higher value, the operator restarts healthy Galera nodes.
        minClusterSize: 1,
        // A recovery stops all pods, also one that answers reads. Galera nodes that return need less time to rejoin.
        clusterHealthyTimeout: "3m",
        // Must be longer than a full state transfer over the home uplink. Shorter timeouts have lost
        // data.
        clusterBootstrapTimeout: "45m",
        podRecoveryTimeout: "10m",
        podSyncTimeout: "30m",
        job: { resources },
      },
    },
  };
  const digest = createHash("sha256").update(JSON.stringify(spec)).digest("hex").slice(0, 16);
  return { ...spec, podMetadata: { annotations: { [configHashKey]: digest } } };
}
