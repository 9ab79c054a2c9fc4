import { stringify } from "yaml";
import { size } from "../../../catalog/chart";
import { ownNameAddresses } from "../../../config/model/cluster/ownNames";
import { topologyOf } from "../../../config/model/nodes/topology";
import type { CoreSettings, Site } from "../../../config/sections/settings";
import { alertmanagerSecret } from "./alertmanager";
import { coreAlerts, ruleGroups, watcherAlerts } from "./alerts";
import { probedHostnames, scrapeConfigsOf } from "./collection/collection";
import { prober, proberFiles } from "./collection/exporters";
import {
  discoveryAccess,
  nodeJob,
  podJob,
  scrapeAccess,
  scrapeInterval,
  type Scraper,
} from "./collection/scrapeConfigs";
import { appName, nodeExporterTarget } from "./collection/targets";
import {
  configDirectory,
  type Container,
  dataDirectory,
  type Workload,
} from "./collection/workload";
import { images } from "./images";
import {
  additionsSecret,
  monitorDiscovery,
  prometheusObject,
  reloader,
  ruleObject,
  waitForLock,
} from "./operator";
import type { MonitoringRequest, Target } from "./requests";
import { type Monitoring, namespace, nodePort } from "./schema";

/*
 * Prometheus has its Alertmanager in its own pod, so it reports the loss of any other node or site. The watcher is a
 * small pod of the same kind elsewhere, needs no operator, and reports the loss of Prometheus.
 */

export const ports = { prometheus: 9090, alertmanager: 9093 } as const;
export const prometheusName = "prometheus";
export const watcherName = "watcher";

/** A target of a monitor with more series for each MiB of `metricsMemoryMiB` is not stored. */
const seriesPerMiB = 40;

const ownPods = { namespace, labels: { [appName]: prometheusName } };

export const ownTargets: readonly Target[] = [
  {
    job: "prometheus",
    ...ownPods,
    port: ports.prometheus,
    metrics: [
      "prometheus_tsdb_head_series",
      "prometheus_tsdb_storage_blocks_bytes",
      "prometheus_config_last_reload_successful",
    ],
  },
  {
    job: "alertmanager",
    ...ownPods,
    port: ports.alertmanager,
    metrics: ["alertmanager_notifications_failed_total"],
  },
];

const alertmanagers = [{ static_configs: [{ targets: [`127.0.0.1:${ports.alertmanager}`] }] }];
const yaml = (value: unknown): string => stringify(value, { aliasDuplicateObjects: false });

const server = { name: "prometheus", image: images.prometheus, port: ports.prometheus } as const;

const secretDirectory = "/etc/hybrid-secret";

const alertmanager: Container = {
  name: "alertmanager",
  image: images.alertmanager,
  size: size(5, 24, 96),
  args: [
    `--config.file=${secretDirectory}/${alertmanagerSecret.key}`,
    `--storage.path=${dataDirectory}/alertmanager`,
    "--cluster.listen-address=",
  ],
  port: ports.alertmanager,
  ready: "/-/ready",
  mounts: [{ name: "secret", mountPath: secretDirectory }],
};

const volumes = [{ name: "secret", secret: { secretName: alertmanagerSecret.name } }];

/** CoreDNS can be at the site that is lost. */
const resolvesByNode = { dnsPolicy: "Default" };

/** The node's resolver asks the router, so the probes need the addresses that CoreDNS has for the cluster's own names. */
function ownNames(core: CoreSettings, hostnames: readonly string[]): object {
  const hostAliases = ownNameAddresses(core).map((ip) => ({ ip, hostnames }));
  return hostnames.length > 0 && hostAliases.length > 0 ? { hostAliases } : {};
}

/** Without a limit of its own, a job gets that of the owner's monitors. */
const unlimited = { sample_limit: 10_000_000 } as const;

/** The content of `additionsSecret`. */
export const additionsOf = (
  scraper: Scraper,
  core: CoreSettings,
  requests: readonly MonitoringRequest[],
): Readonly<Record<string, string>> => ({
  [additionsSecret.jobs]: yaml(
    scrapeConfigsOf(scraper, core, requests).map((job) => ({ ...unlimited, ...job })),
  ),
  [additionsSecret.alertmanagers]: yaml(alertmanagers),
});

/** The files and the arguments of a Prometheus without the operator. */
const standalone = (core: CoreSettings, jobs: readonly object[], rules: object) => ({
  files: {
    "prometheus.yaml": yaml({
      global: {
        scrape_interval: scrapeInterval,
        evaluation_interval: scrapeInterval,
        external_labels: { cluster: core.cluster.name },
      },
      rule_files: ["rules.yaml"],
      alerting: { alertmanagers },
      scrape_configs: jobs,
    }),
    "rules.yaml": yaml(rules),
  },
  args: [
    `--config.file=${configDirectory}/prometheus.yaml`,
    `--storage.tsdb.path=${dataDirectory}/prometheus`,
  ],
});

export function prometheus(
  own: Monitoring,
  core: CoreSettings,
  scraper: Scraper,
  requests: readonly MonitoringRequest[],
  tenantNamespaces: readonly string[],
): Workload {
  const { alertsOnly, metricsMemoryMiB: memory = alertsOnly ? 160 : 512, metricsGiB } = own;
  const alerts = [...coreAlerts(core), ...requests.flatMap((request) => request.alerts ?? [])];
  const settings = {
    scrapeInterval,
    evaluationInterval: scrapeInterval,
    externalLabels: { cluster: core.cluster.name },
    retention: `${own.metricsDays}d`,
    // The rest of the volume is for compactions.
    retentionSize: `${Math.floor(metricsGiB * 0.75 * 1_024)}MB`,
    enforcedSampleLimit: seriesPerMiB * memory,
  };
  const rules = ruleGroups(alerts, { hasHeartbeat: own.alerts.heartbeat === true });
  const main = { ...server, size: size(alertsOnly ? 20 : 100, memory, 3 * memory) };
  const podSpec = { ...resolvesByNode, ...ownNames(core, probedHostnames(core, requests)) };
  const common = {
    name: prometheusName,
    namespace,
    runsOn: scraper.site,
    volumeGiB: metricsGiB,
    volumes,
  };
  if (!alertsOnly) {
    return {
      ...common,
      access: [...scrapeAccess, ...monitorDiscovery],
      service: {},
      files: proberFiles,
      containers: [main, alertmanager, prober, reloader],
      podSpec,
      operated: (pod) => [ruleObject(rules), prometheusObject(pod, settings, tenantNamespaces)],
    };
  }
  const { files, args } = standalone(core, scrapeConfigsOf(scraper, core, requests, alerts), rules);
  args.push(
    `--storage.tsdb.retention.time=${settings.retention}`,
    `--storage.tsdb.retention.size=${settings.retentionSize}`,
  );
  return {
    ...common,
    access: scrapeAccess,
    files: { ...files, ...proberFiles },
    containers: [{ ...main, args, ready: "/-/ready" }, alertmanager, prober],
    podSpec: { ...podSpec, initContainers: [waitForLock] },
    skipAwait: true,
  };
}

/** The other site if there is one. Undefined if Prometheus has the only node. GPU nodes are often off. */
export function watcherSite(core: CoreSettings, dataSite: Site): Site | undefined {
  const sites = core.nodes.flatMap((node) => (node.site === "home" && node.gpu ? [] : node.site));
  return sites.length < 2 ? undefined : (sites.find((site) => site !== dataSite) ?? dataSite);
}

export function watcher(core: CoreSettings, site: Site): Workload {
  const jobs = [
    nodeJob({ ...nodeExporterTarget(nodePort), path: "/metrics?collect[]=time" }),
    ...ownTargets.map(podJob),
  ];
  const apart = {
    topologyKey: "kubernetes.io/hostname",
    labelSelector: { matchLabels: ownPods.labels },
  };
  const { files, args } = standalone(core, jobs, ruleGroups(watcherAlerts(core)));
  args.push("--storage.tsdb.retention.time=6h");
  const isAlone = topologyOf(core).sites.length === 1;
  return {
    name: watcherName,
    namespace,
    runsOn: site,
    access: discoveryAccess,
    files,
    containers: [{ ...server, size: size(10, 64, 192), args, ready: "/-/ready" }, alertmanager],
    volumes,
    podSpec: {
      ...resolvesByNode,
      tolerations: [
        { key: "node-role.kubernetes.io/control-plane", operator: "Exists", effect: "NoSchedule" },
      ],
      // A required rule would keep Prometheus from the last node.
      ...(isAlone && {
        affinity: {
          podAntiAffinity: {
            preferredDuringSchedulingIgnoredDuringExecution: [
              { weight: 100, podAffinityTerm: apart },
            ],
          },
        },
      }),
    },
  };
}
