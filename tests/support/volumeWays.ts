/* The ways in which a program makes Kubernetes create a volume. The default class is at Hetzner. */

export interface WayResource {
  readonly type: string;
  readonly name: string;
  readonly inputs: Readonly<Record<string, unknown>>;
  /** The inputs that a transform replaces. */
  readonly transformed?: Readonly<Record<string, unknown>>;
}

export interface VolumeWay {
  /** The names of its resources and claims contain it. */
  readonly name: string;
  readonly resources: readonly WayResource[];
  /** The GiB of each volume at Hetzner. */
  readonly sizes: readonly number[];
  /** The pack says that there can be more. */
  readonly isOpen?: true;
  /** A cluster whose default class is at Hetzner refuses it. */
  readonly isRefused?: true;
}

export const wayNamespace = "default";

export function wayObject(
  apiVersion: string,
  kind: string,
  name: string,
  fields: object,
  waitFor?: string,
): WayResource {
  const metadata = {
    name,
    namespace: wayNamespace,
    annotations: {
      ...(waitFor ? { "pulumi.com/waitFor": waitFor } : { "pulumi.com/skipAwait": "true" }),
      "pulumi.com/patchForce": "true",
    },
  };
  return {
    type: `kubernetes:${apiVersion === "v1" ? "core/v1" : apiVersion}:${kind}`,
    name,
    inputs: { apiVersion, kind: kind.replace(/Patch$/, ""), metadata, ...fields },
  };
}

const claimSpec = (gib: number, more: object = {}) => ({
  accessModes: ["ReadWriteOnce"],
  resources: { requests: { storage: `${gib}Gi` } },
  ...more,
});

export const containers = [
  { name: "main", image: "traefik/whoami:v1.11.0", resources: { limits: { memory: "8Mi" } } },
];
const scratch = {
  volumes: [{ name: "scratch", ephemeral: { volumeClaimTemplate: { spec: claimSpec(11) } } }],
};
const job = { template: { spec: { containers, restartPolicy: "Never", ...scratch } } };

export const pods = (name: string, pod: object = {}): { selector: object; template: object } => ({
  selector: { matchLabels: { name } },
  template: { metadata: { labels: { name } }, spec: { containers, ...pod } },
});

const claim = (name: string, gib: number, more?: object): WayResource =>
  wayObject("v1", "PersistentVolumeClaim", name, { spec: claimSpec(gib, more) });

const mounted = (
  name: string,
  gib: number,
  more?: object,
  waitFor?: string,
): readonly WayResource[] => {
  const spec = { containers, volumes: [{ name, persistentVolumeClaim: { claimName: name } }] };
  return [claim(name, gib, more), wayObject("v1", "Pod", name, { spec }, waitFor)];
};

export const waySet = (
  name: string,
  replicas: number | undefined,
  gib: number,
  more?: object,
  annotations?: object,
): WayResource =>
  wayObject("apps/v1", "StatefulSet", name, {
    spec: {
      ...pods(name),
      replicas,
      serviceName: name,
      podManagementPolicy: "Parallel",
      volumeClaimTemplates: [
        { metadata: { name: "data", annotations }, spec: claimSpec(gib, more) },
      ],
    },
  });

const way = (
  name: string,
  sizes: readonly number[],
  of: (name: string) => WayResource | readonly WayResource[],
): VolumeWay => ({
  name,
  sizes,
  resources: [of(name)].flat(),
});
const open = (...args: Parameters<typeof way>): VolumeWay => ({ ...way(...args), isOpen: true });
const refused = (volumeWay: VolumeWay): VolumeWay => ({ ...volumeWay, isRefused: true });

const other =
  (type: string, inputs: WayResource["inputs"]) =>
  (name: string): WayResource => ({ type, name, inputs });
const custom =
  (apiVersion: string, kind: string, spec: object) =>
  (name: string): WayResource =>
    wayObject(apiVersion, kind, name, { spec });
const release = (chart: string, values: object, more?: object) =>
  other("kubernetes:helm.sh/v3:Release", { chart, values, ...more });

const autoscaler = (name: string, minReplicas: number): WayResource =>
  custom("autoscaling/v2", "HorizontalPodAutoscaler", {
    minReplicas,
    maxReplicas: 9,
    scaleTargetRef: { apiVersion: "apps/v1", kind: "StatefulSet", name },
  })(name);

/** Only the last job keeps its pod. */
export const everyMinute = (spec: object): object => ({
  schedule: "* * * * *",
  successfulJobsHistoryLimit: 1,
  jobTemplate: { spec },
});

/** A release in the lab, which renders the model of its chart. */
export const wayRelease = (chart: string, name: string, values: object): WayResource =>
  release(chart, values, { name, namespace: wayNamespace, skipAwait: true })(name);

const off = { enabled: false };

/** The lab has the real controllers of these, and a model of the chart. */
export const kubernetesWays: readonly VolumeWay[] = [
  way("named-class", [12], (name) => mounted(name, 12, { storageClassName: "hcloud-volumes" })),
  way("default-class", [13], (name) => mounted(name, 13)),
  way("no-class", [], (name) => claim(name, 14, { storageClassName: "" })),
  way("templates", [15, 15], (name) => waySet(name, 2, 15)),
  way("no-replica", [], (name) => waySet(name, 0, 15)),
  way("adopted", [20, 16], (name) => [claim(`data-${name}-0`, 20), waySet(name, 2, 16)]),
  way("patched", [17, 17], (name) => [
    waySet(name, undefined, 17),
    custom("apps/v1", "StatefulSetPatch", { replicas: 2 })(name),
  ]),
  refused(
    open("ephemeral", [11, 11], (name) =>
      custom("apps/v1", "Deployment", { replicas: 2, ...pods(name, scratch) })(name),
    ),
  ),
  refused(
    open("daemons", [11], (name) => custom("apps/v1", "DaemonSet", pods(name, scratch))(name)),
  ),
  refused(open("one-job", [11], custom("batch/v1", "Job", job))),
  refused(open("cron", [11], custom("batch/v1", "CronJob", everyMinute(job)))),
  // Kubernetes enlarges only a bound claim.
  way("grown", [30], (name) => [
    ...mounted(name, 10, {}, "condition=Ready"),
    custom("v1", "PersistentVolumeClaimPatch", claimSpec(30))(name),
  ]),
  refused(way("existing-volume", [], (name) => mounted(name, 14, { volumeName: "nas" }))),
  refused(
    way("reserved", [], (name) => [
      wayObject("v1", "PersistentVolume", name, {
        metadata: { name, annotations: { "pulumi.com/skipAwait": "true" } },
        spec: {
          accessModes: ["ReadWriteOnce"],
          capacity: { storage: "500Gi" },
          nfs: { server: "nas.example.org", path: "/data" },
          claimRef: { name, namespace: wayNamespace },
        },
      }),
      ...mounted(name, 500),
    ]),
  ),
  open("autoscaled", [17, 17], (name) => [waySet(name, 1, 17), autoscaler(name, 2)]),
  open("scaled-down", [17, 17], (name) => [waySet(name, 2, 17), autoscaler(name, 1)]),
  open("foreign-class", [], (name) => claim(name, 14, { storageClassName: "fast" })),
  open("chart-claim", [18], (name) =>
    wayRelease("loki", name, {
      singleBinary: { persistence: { size: "18Gi" } },
      gateway: off,
      chunksCache: off,
      resultsCache: off,
      lokiCanary: off,
    }),
  ),
];

const mariaDb = "k8s.mariadb.com/v1alpha1";

/** The expected volumes follow the API reference of each vendor. */
export const documentedWays: readonly VolumeWay[] = [
  way("annotation", [], (name) =>
    waySet(name, 1, 1, {}, { "volume.beta.kubernetes.io/storage-class": "local-path" }),
  ),
  way(
    "list",
    [12],
    other("kubernetes:core/v1:PersistentVolumeClaimList", { items: [claim("list", 12).inputs] }),
  ),
  way(
    "yaml",
    [12],
    other("kubernetes:yaml/v2:ConfigGroup", {
      yaml: JSON.stringify({ kind: "List", items: [claim("yaml", 12).inputs] }),
    }),
  ),
  way(
    "catalogue",
    [10],
    release("grafana", { persistence: { enabled: true, storageClassName: "" } }),
  ),
  way(
    "existing-claim",
    [],
    release("grafana", { persistence: { enabled: true, existingClaim: "a" } }),
  ),
  way(
    "postgres",
    [20, 20, 5, 5, 7, 7],
    custom("postgresql.cnpg.io/v1", "Cluster", {
      instances: 2,
      storage: { size: "20Gi" },
      walStorage: { pvcTemplate: claimSpec(5) },
      tablespaces: [{ name: "cold", storage: { size: "7Gi" } }],
    }),
  ),
  way(
    "galera",
    Array<number>(3).fill(100 / 1_024),
    custom(mariaDb, "MariaDB", {
      replicas: 3,
      galera: { enabled: true },
      storage: { size: "1Gi", storageClassName: "local-path" },
    }),
  ),
  way("in-memory", [], custom(mariaDb, "MariaDB", { storage: { ephemeral: true } })),
  way("max-scale", [100 / 1_024], custom(mariaDb, "MaxScale", {})),
  way("dump", [9], custom(mariaDb, "Backup", { storage: { persistentVolumeClaim: claimSpec(9) } })),
  way(
    "empty-class",
    [9],
    custom(mariaDb, "MariaDB", { storage: { size: "9Gi", storageClassName: "" } }),
  ),
  way(
    "metrics",
    [6, 6],
    custom("monitoring.coreos.com/v1", "Prometheus", {
      shards: 2,
      storage: { volumeClaimTemplate: { spec: claimSpec(6) } },
    }),
  ),
  open(
    "global-class",
    [],
    release("redis", { global: { storageClass: "local-path" }, persistence: { size: "8Gi" } }),
  ),
  open(
    "guessed-replicas",
    [8, 8, 8, 8],
    release("other", { replicaCount: 4, persistence: { size: "8Gi" } }),
  ),
  open("empty-dir", [], release("other", { persistence: { type: "emptyDir", size: "8Gi" } })),
  open("foreign-patch", [], custom("apps/v1", "StatefulSetPatch", { replicas: 9 })),
  open("other-chart", [8], release("nextcloud", { persistence: { enabled: true, size: "8Gi" } })),
  open("other-values", [8], release("reloader", { auditStorage: { enabled: true, size: "8Gi" } })),
  open("extra-objects", [], release("reloader", { extraObjects: ["text"] })),
  open("value-files", [], release("reloader", {}, { valueYamlFiles: [{}] })),
  open("subcharts", [10], release("gitea", {})),
  open("chart-replicas", [10, 10], release("loki", { singleBinary: { replicas: 2 } })),
  open("unrendered", [], other("kubernetes:helm.sh/v4:Chart", {})),
  open("kustomize", [], other("kubernetes:kustomize/v2:Directory", { directory: "." })),
  open("url", [], other("kubernetes:yaml/v2:ConfigFile", { file: "https://example.org/a.yaml" })),
  open("flux", [], custom("kustomize.toolkit.fluxcd.io/v1", "Kustomization", {})),
  open(
    "other-operator",
    [],
    custom("example.org/v1", "AccessList", {
      storage: { volumeClaimTemplate: { spec: claimSpec(6) } },
    }),
  ),
  open("command", [], other("command:local:Command", {})),
  open(
    "talos",
    [],
    other("talos:machine/configurationApply:ConfigurationApply", {
      configPatches: ["cluster: {extraManifests: [a]}"],
    }),
  ),
];
