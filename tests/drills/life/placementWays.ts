import { siteLabelKey } from "../../../config/names/siteLabel";
import {
  containers,
  everyMinute,
  pods,
  wayObject,
  wayRelease,
  type WayResource,
} from "../../support/volumeWays";

/* The ways in which a program adds or moves a pod, on the example `hybrid` with `placementSections`. */

/** The sites of the pods, or "pending" if the scheduler finds no node for one of them. */
export type Outcome = "vps" | "home" | "home and vps" | "pending";

export interface PlacementWay {
  /** The names of its pods and the subjects of its findings contain it. */
  readonly name: string;
  readonly resources: readonly WayResource[];
  readonly outcome: Outcome;
  /** The pack says that it cannot know the outcome. */
  readonly isUnchecked?: true;
}

const at = (site: string): object => ({ nodeSelector: { [siteLabelKey]: site } });
const affinityTo = (site: string): object => ({
  nodeAffinity: {
    requiredDuringSchedulingIgnoredDuringExecution: {
      nodeSelectorTerms: [
        { matchExpressions: [{ key: siteLabelKey, operator: "In", values: [site] }] },
      ],
    },
  },
});
const apart = (name: string): object => ({
  podAntiAffinity: {
    requiredDuringSchedulingIgnoredDuringExecution: [
      { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels: { name } } },
    ],
  },
});

const taint = { key: "example.org/batch", value: "true", effect: "NoSchedule" } as const;
const patchedLabel = { "example.org/disk": "fast" } as const;

/** Has the label and the taint. */
export const patchedNode = {
  name: "home-2",
  site: "home",
  role: "worker",
  address: "192.168.1.12",
  vmId: 2102,
  cores: 2,
  memoryMiB: 4096,
} as const;

/** The ways of the stack file, and the features whose operators the lab simulates. */
export const placementSections: Readonly<Record<string, unknown>> = {
  talosPatches: {
    [patchedNode.name]: [
      {
        machine: {
          nodeLabels: patchedLabel,
          kubelet: { extraConfig: { registerWithTaints: [taint] } },
        },
      },
    ],
  },
  helmValues: { "cert-manager": { global: at("home") } },
  postgres: {},
  serverless: {},
  monitoring: {},
};

const object = (apiVersion: string, kind: string, name: string, spec: object): WayResource =>
  wayObject(apiVersion, kind, name, { spec });
const clusterObject = (
  apiVersion: string,
  kind: string,
  name: string,
  fields: object,
): WayResource => wayObject(apiVersion, kind, name, { metadata: { name }, ...fields });
const pod = (name: string, spec: object): WayResource =>
  object("v1", "Pod", name, { containers, ...spec });
const workload = (kind: string, name: string, spec: object, more?: object): WayResource =>
  object("apps/v1", kind, name, { ...pods(name, spec), ...more });
const job = (name: string, spec: object): object => ({
  template: pods(name, { ...spec, restartPolicy: "Never" }).template,
});

const judged = (
  name: string,
  outcome: Outcome,
  of: (name: string) => WayResource | readonly WayResource[],
): PlacementWay => ({ name, outcome, resources: [of(name)].flat() });
const unchecked = (...args: Parameters<typeof judged>): PlacementWay => ({
  ...judged(...args),
  isUnchecked: true,
});

const image = { image: "example.org/database:1.0.0" };
const admission = "admissionregistration.k8s.io/v1";

export const placementWays: readonly PlacementWay[] = [
  judged("by-pod", "home", (name) => pod(name, at("home"))),
  judged("by-node-name", "vps", (name) => pod(name, { nodeName: "vps-1" })),
  judged("by-deployment", "vps", (name) => workload("Deployment", name, at("vps"))),
  judged("by-stateful-set", "home", (name) =>
    workload("StatefulSet", name, { affinity: affinityTo("home") }),
  ),
  judged("by-replica-set", "vps", (name) =>
    workload("ReplicaSet", name, { affinity: affinityTo("vps") }),
  ),
  judged("by-controller", "home", (name) =>
    object("v1", "ReplicationController", name, { ...pods(name, at("home")), selector: { name } }),
  ),
  judged("by-daemon-set", "home and vps", (name) => workload("DaemonSet", name, {})),
  judged("by-job", "vps", (name) => object("batch/v1", "Job", name, job(name, at("vps")))),
  judged("by-schedule", "home", (name) =>
    object("batch/v1", "CronJob", name, everyMinute(job(name, at("home")))),
  ),
  judged("by-transform", "home", (name) => ({
    ...workload("Deployment", name, at("vps")),
    transformed: { spec: pods(name, at("home")) },
  })),
  judged("no-such-site", "pending", (name) => workload("Deployment", name, at("moon"))),
  judged("two-apart", "vps", (name) =>
    workload("Deployment", name, { ...at("vps"), affinity: apart(name) }, { replicas: 2 }),
  ),
  judged("three-apart", "pending", (name) =>
    workload("Deployment", name, { ...at("vps"), affinity: apart(name) }, { replicas: 3 }),
  ),
  judged("closed-control-plane", "pending", (name) =>
    pod(name, { nodeSelector: { "kubernetes.io/hostname": "home-0" } }),
  ),
  judged("with-toleration", "home", (name) =>
    pod(name, { nodeSelector: patchedLabel, tolerations: [taint] }),
  ),
  judged("no-toleration", "pending", (name) => pod(name, { nodeSelector: patchedLabel })),

  judged("by-chart", "vps", (name) => wayRelease("grafana", name, at("vps"))),
  judged("lost-chart", "pending", (name) => wayRelease("grafana", name, at("moon"))),
  judged("cert-manager-cainjector", "home", () => []),

  judged("by-mariadb", "home", (name) =>
    object("k8s.mariadb.com/v1alpha1", "MariaDB", name, {
      ...image,
      replicas: 1,
      affinity: affinityTo("home"),
      galera: { enabled: false, agent: image, initContainer: image },
      storage: { size: "1Gi", storageClassName: "local-path" },
    }),
  ),
  judged("by-postgres", "vps", (name) =>
    object("postgresql.cnpg.io/v1", "Cluster", name, {
      imageName: image.image,
      instances: 2,
      affinity: { ...at("vps"), podAntiAffinityType: "required" },
      storage: { size: "1Gi", storageClass: "local-path" },
    }),
  ),
  judged("by-prometheus", "home", (name) =>
    object("monitoring.coreos.com/v1", "Prometheus", name, {
      ...image,
      ...at("home"),
      containers: [{ name: "prometheus" }],
      additionalScrapeConfigs: { name, key: "jobs" },
    }),
  ),
  judged("by-knative", "vps", (name) =>
    object("serving.knative.dev/v1", "Service", name, { template: pods(name, at("vps")).template }),
  ),
  judged("by-installation", "home", (name) =>
    object("operator.knative.dev/v1beta1", "KnativeEventing", name, {
      workloads: [{ name, ...at("home"), resources: [{ container: "main" }] }],
    }),
  ),

  judged("by-patch", "home", (name) => [
    workload("Deployment", name, at("vps")),
    object("apps/v1", "DeploymentPatch", name, { template: { spec: at("home") } }),
  ]),
  // The patch needs the name of its node.
  judged("vps-0", "vps", (name) => [
    clusterObject("v1", "NodePatch", name, { metadata: { name, labels: { rack: "a" } } }),
    workload("DaemonSet", `on-${name}`, { nodeSelector: { rack: "a" } }),
  ]),
  unchecked("by-runtime-class", "home", (name) => [
    clusterObject("node.k8s.io/v1", "RuntimeClass", name, {
      handler: "runc",
      scheduling: at("home"),
    }),
    workload("Deployment", name, { runtimeClassName: name }),
  ]),
  // The API server needs a moment to load a policy, so the pods come from a schedule.
  unchecked("by-mutation", "home", (name) => [
    clusterObject(admission, "MutatingAdmissionPolicy", name, {
      spec: {
        matchConstraints: {
          objectSelector: { matchLabels: { name } },
          resourceRules: [
            { apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] },
          ],
        },
        reinvocationPolicy: "Never",
        mutations: [
          {
            patchType: "ApplyConfiguration",
            applyConfiguration: { expression: 'Object{spec: Object.spec{nodeName: "home-1"}}' },
          },
        ],
      },
    }),
    clusterObject(admission, "MutatingAdmissionPolicyBinding", name, {
      spec: { policyName: name },
    }),
    object("batch/v1", "CronJob", name, everyMinute(job(name, at("vps")))),
  ]),
];
