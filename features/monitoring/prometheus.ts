import { stringify } from "yaml";
import { size } from "../../catalog/chart";
import { ownNameAddresses } from "../../config/planning/ownNames";
import { topologyOf } from "../../config/planning/topology";
import type { CoreSettings, Site } from "../../config/schema";
import { alertmanagerSecret } from "./alertmanager";
import { coreAlerts, ruleFile, watcherAlerts } from "./alerts";
import { probedHostnames, scrapeConfigsOf } from "./collection/collection";
import { prober, proberFiles } from "./collection/exporters";
import {
  discoveryAccess,
  nodeJob,
  podJob,
  scrapeAccess,
  type ScrapeConfig,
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
import type { MonitoringRequest, Target } from "./requests";
import { type Monitoring, namespace, nodePort } from "./schema";

/*
 * Prometheus has its Alertmanager in its own pod, so it reports the loss of any other node or site. The watcher is a
 * small pod of the same kind elsewhere, and reports the loss of Prometheus.
 */

export const ports = { prometheus: 9_090, alertmanager: 9_093 } as const;
export const prometheusName = "prometheus";
export const watcherName = "watcher";

const ownPods = { namespace, labels: { [appName]: prometheusName } };

export const ownTargets: readonly Target[] = [
  {
    job: "prometheus",
    ...ownPods,
    port: ports.prometheus,
    metrics: ["prometheus_tsdb_head_series", "prometheus_tsdb_storage_blocks_bytes"],
  },
  {
    job: "alertmanager",
    ...ownPods,
    port: ports.alertmanager,
    metrics: ["alertmanager_notifications_failed_total"],
  },
];

const configuration = ({ cluster }: CoreSettings, jobs: readonly ScrapeConfig[]): string =>
  stringify(
    {
      global: {
        scrape_interval: scrapeInterval,
        evaluation_interval: scrapeInterval,
        external_labels: { cluster: cluster.name },
      },
      rule_files: ["rules.yaml"],
      alerting: {
        alertmanagers: [{ static_configs: [{ targets: [`127.0.0.1:${ports.alertmanager}`] }] }],
      },
      scrape_configs: jobs,
    },
    { aliasDuplicateObjects: false },
  );

const server = (containerSize: Container["size"], ...retention: readonly string[]): Container => ({
  name: "prometheus",
  image: images.prometheus,
  size: containerSize,
  args: [
    `--config.file=${configDirectory}/prometheus.yaml`,
    `--storage.tsdb.path=${dataDirectory}/prometheus`,
    ...retention.map((limit) => `--storage.tsdb.retention.${limit}`),
  ],
  port: ports.prometheus,
  ready: "/-/ready",
});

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

export function prometheus(
  own: Monitoring,
  core: CoreSettings,
  scraper: Scraper,
  requests: readonly MonitoringRequest[],
): Workload {
  const { metricsMemoryMiB: memory, metricsDays, metricsGiB } = own;
  const alerts = [...coreAlerts(core), ...requests.flatMap((request) => request.alerts ?? [])];
  // The rest of the volume is for compactions.
  const retention = [`time=${metricsDays}d`, `size=${Math.floor(metricsGiB * 0.75 * 1_024)}MB`];
  return {
    name: prometheusName,
    namespace,
    runsOn: scraper.site,
    volumeGiB: metricsGiB,
    access: scrapeAccess,
    service: {},
    files: {
      "prometheus.yaml": configuration(core, scrapeConfigsOf(scraper, core, requests)),
      "rules.yaml": ruleFile(alerts, { hasHeartbeat: own.alerts.heartbeat === true }),
      ...proberFiles,
    },
    containers: [server(size(100, memory, 3 * memory), ...retention), alertmanager, prober],
    volumes,
    podSpec: { ...resolvesByNode, ...ownNames(core, probedHostnames(core, requests)) },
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
  const isAlone = topologyOf(core).sites.length === 1;
  return {
    name: watcherName,
    namespace,
    runsOn: site,
    access: discoveryAccess,
    files: {
      "prometheus.yaml": configuration(core, jobs),
      "rules.yaml": ruleFile(watcherAlerts(core)),
    },
    containers: [server(size(10, 64, 192), "time=6h"), alertmanager],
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
