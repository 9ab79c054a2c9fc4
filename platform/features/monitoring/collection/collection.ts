import { isStopped } from "../../../apps/model/stopped";
import { completeAppsOf } from "../../../apps/checks/appEntries";
import type { Plan } from "../../../../config/model/plans/plan";
import { namesOf } from "../../../../config/model/plans/planObjects";
import { editFix, settingFix } from "../../../../config/problems/fix";
import { clusterwidePolicy } from "../../../../base/kubernetes/ciliumPolicy";
import { kubernetesObject, type PlannedObject } from "../../../../base/kubernetes/object";
import { podsOf, tcp } from "../../../../config/names/networkRules";
import { eachPort, publishedPortsOf } from "../../../../config/model/network/ports";
import { publicHostnames } from "../../../../config/model/network/appAccess";
import { scalesToZero } from "../../../apps/model/scaleToZero";
import { isUntainted } from "../../../../config/model/nodes/topology";
import type { Problem } from "../../../../config/problems/problem";
import type { CoreSettings, Site } from "../../../../config/sections/settings";
import type { ValidParts } from "../../../../config/sections/values/validParts";
import type { Alert, Collected, MonitoringRequest, Target } from "../requests";
import { exportersOf } from "./exporters";
import { nodeJob, podJob, probeJobs, type ScrapeConfig, type Scraper } from "./scrapeConfigs";
import {
  appName,
  etcdMetricsPort,
  kubernetesTargets,
  nodeExporterTarget,
  podTargets,
  tunnelMetric,
} from "./targets";
import { objectsOf, plannedPodsOf, type Workload } from "./workload";

/* What `hybrid:monitoring` and `hybrid:telemetry` share. Each has its own pods, so they do not depend on each other. */

const targetsOf = (
  { namespace }: Scraper,
  core: CoreSettings,
  requests: readonly MonitoringRequest[],
): readonly Target[] => [
  ...podTargets(core, namespace),
  ...requests.flatMap(({ targets = [] }) => targets),
];

export function probedHostnames(
  core: CoreSettings,
  requests: readonly MonitoringRequest[],
): readonly string[] {
  const hostnames = [
    // A probe would wake a sleeping application, and report a stopped one.
    ...publicHostnames(core.apps.filter((app) => !scalesToZero(app) && !isStopped(app))),
    core.inference.hostname ?? [],
    ...requests.map((request) => request.hostnames ?? []),
  ].flat();
  return [...new Set(hostnames)].filter((name) => !name.startsWith("*"));
}

/** The targets that have a metric of an alert, without their other metrics. */
function neededFor<One extends Collected>(targets: readonly One[], alerts?: readonly Alert[]) {
  if (alerts === undefined) return targets;
  const words = new Set(alerts.flatMap(({ expr }) => expr.match(/\w+/g) ?? []));
  return targets
    .map((target) => ({
      ...target,
      keepsAll: undefined,
      metrics: target.metrics.filter((name) => words.has(name)),
    }))
    .filter(({ metrics }) => metrics.length > 0);
}

/** @param alerts with them, only what they read is collected */
export function scrapeConfigsOf(
  scraper: Scraper,
  core: CoreSettings,
  requests: readonly MonitoringRequest[],
  alerts?: readonly Alert[],
): readonly ScrapeConfig[] {
  const exporter = nodeExporterTarget(scraper.nodePort);
  const withTunnels = { ...exporter, metrics: [...exporter.metrics, tunnelMetric] };
  return [
    ...neededFor([withTunnels, ...kubernetesTargets], alerts).map(nodeJob),
    ...neededFor(targetsOf(scraper, core, requests), alerts).map(podJob),
    ...probeJobs(scraper, probedHostnames(core, requests)),
  ];
}

/** Lets the scraper reach each target. It closes nothing, and needs none of their namespaces. */
const scrapePolicy = (scraper: Scraper, targets: readonly Target[]): PlannedObject =>
  clusterwidePolicy({
    metadata: { name: `hybrid-${scraper.namespace}` },
    specs: targets.map(({ namespace, labels, port }) => ({
      endpointSelector: podsOf(namespace, labels),
      enableDefaultDeny: { ingress: false },
      ingress: [
        {
          fromEndpoints: [podsOf(scraper.namespace, { [appName]: scraper.name })],
          toPorts: [tcp(port)],
        },
      ],
    })),
  });

/** The stores have no authentication, so only the pods of the namespace reach them. */
const namespacePolicy = (namespace: string, port: number | undefined): PlannedObject =>
  kubernetesObject({
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    metadata: { name: namespace, namespace },
    spec: {
      podSelector: {},
      policyTypes: ["Ingress"],
      ingress: [
        { from: [{ podSelector: {} }] },
        ...(port === undefined ? [] : [{ ports: [{ protocol: "TCP", port }] }]),
      ],
    },
  });

const listensOnNode = { extraArgs: { "bind-address": "0.0.0.0" } };

/** The controller manager and the scheduler ask for a token. */
const controlPlanePatch = {
  cluster: {
    controllerManager: listensOnNode,
    scheduler: listensOnNode,
    etcd: { extraArgs: { "listen-metrics-urls": `http://0.0.0.0:${etcdMetricsPort}` } },
  },
};

interface Collection {
  readonly scraper: Scraper;
  readonly requests: readonly MonitoringRequest[];
  /** The workloads besides the exporters. Those of one chain are deployed in their order, and no chain waits for another. */
  readonly chains: readonly (readonly Workload[])[];
  /** The port that clients outside the namespace reach. */
  readonly openPort?: number;
}

export function collectionPlan(collection: Collection, core: CoreSettings): Plan {
  const { scraper, requests, openPort } = collection;
  const { namespace } = scraper;
  const chains = [exportersOf(scraper, core), ...collection.chains];
  const objectsByChain = chains.map((chain) =>
    chain.flatMap((workload) => objectsOf(workload, core)),
  );
  return {
    namespaces: [namespace],
    namespaceLabels: { [namespace]: { "pod-security.kubernetes.io/enforce": "privileged" } },
    prerequisites: [
      namespacePolicy(namespace, openPort),
      scrapePolicy(scraper, targetsOf(scraper, core, requests)),
    ],
    objects: objectsByChain.flat(),
    branches: objectsByChain.map((objects) => ({ objects: namesOf(objects) })),
    pods: chains.flat().map((workload) => plannedPodsOf(workload, core)),
    metricsPorts: [etcdMetricsPort, scraper.nodePort],
    ciliumValues: { prometheus: { enabled: true } },
    talosPatches: { controlplane: [controlPlanePatch] },
  };
}

/** Ports that the stack file publishes, and that would serve metrics to their clients. */
function portProblems(key: string, ports: readonly number[], core: ValidParts<CoreSettings>) {
  const listed = core.network?.publishedPorts ?? [];
  const ofApps = completeAppsOf(core).flatMap(({ app }) => publishedPortsOf(app).flatMap(eachPort));
  const published = [...listed, ...ofApps];
  return ports
    .filter((port) => published.some((entry) => entry?.port === port && entry.protocol === "tcp"))
    .map((port): Problem => ({
      path: key,
      message: `serves metrics on port ${port} of the nodes, which the stack file publishes`,
      ...editFix(`publish another port than ${port} in hybrid:apps or hybrid:network`),
    }));
}

/** A site without a node for the pods, metrics without a port, and ways from the internet to the metrics. */
export function collectionProblems(
  { namespace: key, nodePort }: Pick<Scraper, "namespace" | "nodePort">,
  site: Site | undefined,
  core: ValidParts<CoreSettings>,
): readonly Problem[] {
  const { nodes = [], apps = [] } = core;
  const sites = nodes.flatMap((node) => (node?.site && isUntainted(node) ? [node.site] : []));
  const [firstSite] = sites;
  return [
    ...(site === undefined || firstSite === undefined || sites.includes(site)
      ? []
      : [
          {
            path: `${key}.site`,
            message: `expected a site with a node that runs workloads, got "${site}"`,
            ...settingFix(`${key}.site`, firstSite),
          },
        ]),
    ...apps.flatMap((app, index) =>
      typeof app?.metrics === "string" && app.port === undefined && app.use === undefined
        ? {
            path: `apps[${index}].metrics`,
            message: "expected a port, got a path and no 'port' of the application",
            ...editFix("write it as {path: /metrics, port: 9090}"),
          }
        : [],
    ),
    ...portProblems(key, [nodePort], core),
  ];
}
