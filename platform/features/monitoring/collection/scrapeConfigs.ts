import type { Site } from "../../../../config/sections/settings";
import { siteLabelKey } from "../../../../config/names/siteLabel";
import type { Collected, Target } from "../requests";
import { exporterPorts, type NodeTarget } from "./targets";
import { reads } from "./workload";

/* Scrape configurations, for Prometheus and for the collector. None needs the cluster's DNS. */

/** The pod that collects the metrics. */
export interface Scraper {
  readonly namespace: string;
  readonly name: string;
  readonly site: Site;
  /** Port of node-exporter. */
  readonly nodePort: number;
}

export interface ScrapeConfig {
  readonly job_name: string;
  readonly relabel_configs: readonly object[];
  readonly [field: string]: unknown;
}

export const scrapeInterval = "30s";

/** Without it, Prometheus 3 rejects metrics whose `Content-Type` it does not know. */
export const fallbackScrapeProtocol = "PrometheusText0.0.4";

export const discoveryAccess = [reads("", "nodes", "pods")];
export const scrapeAccess = [
  ...discoveryAccess,
  { apiGroups: [""], resources: ["nodes/metrics"], verbs: ["get"] },
  { nonResourceURLs: ["/metrics"], verbs: ["get"] },
];

const controlPlaneLabel = "node-role.kubernetes.io/control-plane";
const meta = (name: string): string => `__meta_kubernetes_${name.replaceAll(/\W/g, "_")}`;

const copy = (from: string, to: string, more: object = {}) => ({
  source_labels: [from],
  target_label: to,
  ...more,
});

const nodeLabels = (port: number, addressLabel: string): readonly object[] => [
  copy(meta("node_address_InternalIP"), addressLabel, { replacement: `\${1}:${port}` }),
  copy(meta("node_name"), "node"),
  copy(meta("node_name"), "instance"),
  copy(meta(`node_label_${siteLabelKey}`), "site"),
  { target_label: "role", replacement: "worker" },
  copy(meta(`node_labelpresent_${controlPlaneLabel}`), "role", {
    regex: "true",
    replacement: "controlplane",
  }),
];

function common({ job, metrics, keepsAll, path = "/metrics", isTls }: Collected) {
  const [file, ...query] = path.split("?");
  const params = new URLSearchParams(query.join("?"));
  const keep = { source_labels: ["__name__"], regex: metrics.join("|"), action: "keep" };
  return {
    job_name: job,
    metrics_path: file,
    fallback_scrape_protocol: fallbackScrapeProtocol,
    ...(params.size > 0 && {
      params: Object.fromEntries([...params.keys()].map((key) => [key, params.getAll(key)])),
    }),
    // Kubelets and the control plane sign their own certificates.
    ...(isTls && { scheme: "https", tls_config: { insecure_skip_verify: true } }),
    ...(!keepsAll && { metric_relabel_configs: [keep] }),
  };
}

export const nodeJob = (target: NodeTarget): ScrapeConfig => ({
  ...common(target),
  ...(target.isAuthenticated && {
    authorization: { credentials_file: "/var/run/secrets/kubernetes.io/serviceaccount/token" },
  }),
  kubernetes_sd_configs: [
    {
      role: "node",
      ...(target.isControlPlane && { selectors: [{ role: "node", label: controlPlaneLabel }] }),
    },
  ],
  relabel_configs: nodeLabels(target.port, "__address__"),
});

export function podJob(target: Target): ScrapeConfig {
  const { namespace, labels, port, hasOwnLabels, sampleLimit } = target;
  const label = Object.entries(labels)
    .map(([key, value]) => `${key}=${value}`)
    .join(",");
  return {
    ...common(target),
    ...(sampleLimit !== undefined && { sample_limit: sampleLimit }),
    kubernetes_sd_configs: [
      { role: "pod", namespaces: { names: [namespace] }, selectors: [{ role: "pod", label }] },
    ],
    // The targets of all containers and ports of a pod become equal, and are scraped once.
    relabel_configs: [
      { source_labels: [meta("pod_phase")], regex: "Running", action: "keep" },
      { source_labels: [meta("pod_controller_kind")], regex: "Job", action: "drop" },
      copy(meta("pod_ip"), "__address__", { replacement: `\${1}:${port}` }),
      ...(hasOwnLabels
        ? [copy(meta("pod_name"), "instance")]
        : [
            copy(meta("pod_name"), "instance"),
            copy(meta("namespace"), "namespace"),
            copy(meta("pod_name"), "pod"),
            copy(meta("pod_node_name"), "node"),
          ]),
    ],
  };
}

const probeJob = (name: string, targets: object, labels: readonly object[]): ScrapeConfig => ({
  job_name: name,
  metrics_path: "/probe",
  params: { module: [name] },
  ...targets,
  relabel_configs: [
    ...labels,
    { target_label: "__address__", replacement: `127.0.0.1:${exporterPorts.prober}` },
  ],
});

export const probeJobs = ({ nodePort }: Scraper, hostnames: readonly string[]): ScrapeConfig[] => [
  probeJob(
    "link",
    { kubernetes_sd_configs: [{ role: "node" }] },
    nodeLabels(nodePort, "__param_target"),
  ),
  probeJob("hostname", { static_configs: [{ targets: hostnames }] }, [
    copy("__address__", "instance"),
    copy("__address__", "__param_target", { replacement: "https://${1}/" }),
  ]),
];
