import { charts } from "../../../catalog";
import { podLabelsOf } from "../../../config/model/apps/external";
import { appsIn } from "../../../config/model/apps/resolved";
import type { CoreSettings } from "../../../config/sections/settings";
import type { Collected, Target } from "../requests";

/* What is scraped of the core. The lists name every metric that an alert or a dashboard uses. */

/** A port of each node. Its series get the labels `node`, `site` and `role`. */
export interface NodeTarget extends Collected {
  readonly port: number;
  readonly isControlPlane?: true;
  /** It needs the token of the scraper's ServiceAccount. */
  readonly isAuthenticated?: true;
}

/** Words with a common prefix. */
const named = (prefix: string, words: string): readonly string[] =>
  words.split(/\s+/).map((word) => `${prefix}_${word}`);

export const appName = "app.kubernetes.io/name";
export const etcdMetricsPort = 2_381;
export const ciliumMetricsPort = 9_962;
export const envoyMetricsPort = 9_964;
export const envoyUpdates = ["http_rds", "listener_manager_lds", "cluster_manager_cds"];
export const exporterPorts = { state: 8_080, galera: 9_104, gpu: 9_835, prober: 9_115 } as const;

const secured = { isTls: true, isAuthenticated: true } as const;
const ofControlPlane = { ...secured, isControlPlane: true } as const;

/** Whether the tunnel to `peer` works, for each home node that answers. */
export const tunnelMetric = "kubespan_peer_up";

export const nodeExporterTarget = (port: number): NodeTarget => ({
  job: "node",
  port,
  keepsAll: true,
  metrics: named(
    "node",
    `boot_time_seconds cpu_seconds_total load1 memory_MemAvailable_bytes memory_MemTotal_bytes
    filesystem_avail_bytes filesystem_size_bytes disk_read_bytes_total disk_written_bytes_total
    disk_io_time_seconds_total network_receive_bytes_total network_transmit_bytes_total`,
  ),
});

export const kubernetesTargets: readonly NodeTarget[] = [
  {
    job: "kubelet",
    port: 10_250,
    ...secured,
    metrics: named(
      "kubelet",
      "running_pods volume_stats_available_bytes volume_stats_capacity_bytes volume_stats_used_bytes",
    ),
  },
  {
    job: "containers",
    port: 10_250,
    path: "/metrics/resource",
    ...secured,
    metrics: named("container", "cpu_usage_seconds_total memory_working_set_bytes"),
  },
  {
    job: "apiserver",
    port: 6_443,
    ...ofControlPlane,
    metrics: named("apiserver", "request_total current_inflight_requests"),
  },
  {
    job: "controller-manager",
    port: 10_257,
    ...ofControlPlane,
    metrics: ["workqueue_depth", "leader_election_master_status"],
  },
  { job: "scheduler", port: 10_259, ...ofControlPlane, metrics: ["scheduler_pending_pods"] },
  {
    job: "etcd",
    port: etcdMetricsPort,
    isControlPlane: true,
    metrics: named(
      "etcd",
      `server_has_leader server_leader_changes_seen_total server_quota_backend_bytes
      mvcc_db_total_size_in_bytes disk_wal_fsync_duration_seconds_bucket
      network_peer_round_trip_time_seconds_bucket`,
    ),
  },
];

/** The jobs `link` (a TCP connection to each node) and `hostname` (an HTTPS request to each host name). */
export const probeMetrics = named(
  "probe",
  "success duration_seconds failed_due_to_regex http_status_code ssl_earliest_cert_expiry",
);

/** 1 or 0. A success or a redirect counts also without Envoy's header, which a proxy may remove. */
export const hostnameFails = `1 - probe_success{job="hostname"} - probe_failed_due_to_regex * (probe_http_status_code < bool 400)`;

const stateMetrics = named(
  "kube",
  `node_info node_status_condition node_status_allocatable pod_info pod_status_phase
  pod_container_status_running
  pod_container_status_restarts_total pod_container_resource_requests pod_container_resource_limits
  deployment_spec_replicas deployment_status_replicas_available statefulset_created statefulset_replicas
  statefulset_status_replicas_ready persistentvolumeclaim_info
  persistentvolumeclaim_resource_requests_storage_bytes cronjob_created
  cronjob_spec_suspend cronjob_status_active cronjob_status_last_schedule_time
  cronjob_status_last_successful_time job_created job_failed job_owner job_status_completion_time`,
);

export const hasGalera = ({ dns }: CoreSettings): boolean => dns.zones.length > 0;
export const hasGpu = ({ inference }: CoreSettings): boolean => inference.hostname !== undefined;

const platformTargets = (core: CoreSettings): readonly Target[] => [
  {
    job: "cilium",
    namespace: charts.cilium.namespace,
    labels: { "k8s-app": "cilium" },
    port: ciliumMetricsPort,
    metrics: named(
      "cilium",
      "drop_count_total forward_count_total endpoint_state node_health_connectivity_status",
    ),
  },
  {
    job: "gateway",
    namespace: charts.cilium.namespace,
    labels: { "k8s-app": "cilium-envoy" },
    port: envoyMetricsPort,
    metrics: named(
      "envoy",
      `cluster_upstream_rq_total cluster_upstream_rq_xx cluster_upstream_rq_time_bucket
      http_downstream_rq_xx http_downstream_cx_active
      ${envoyUpdates.map((one) => `${one}_update_rejected ${one}_update_success`).join(" ")}`,
    ),
  },
  {
    job: "cert-manager",
    namespace: charts.certManager.namespace,
    labels: { [appName]: "cert-manager", "app.kubernetes.io/component": "controller" },
    port: 9_402,
    hasOwnLabels: true,
    metrics: named(
      "certmanager_certificate",
      "expiration_timestamp_seconds renewal_timestamp_seconds ready_status",
    ),
  },
  {
    job: "external-secrets",
    namespace: charts.externalSecrets.namespace,
    labels: { [appName]: charts.externalSecrets.name },
    port: 8_080,
    hasOwnLabels: true,
    metrics: ["externalsecret_status_condition"],
  },
  {
    job: "vault",
    namespace: charts.vault.namespace,
    labels: { [appName]: core.vault.flavor, component: "server" },
    port: 8_200,
    path: "/v1/sys/metrics?format=prometheus",
    isTls: true,
    metrics: named(
      "vault",
      "core_active core_unsealed core_handle_request_count autopilot_failure_tolerance",
    ),
  },
];

const dnsTargets = (scraper: string): readonly Target[] => [
  {
    job: "powerdns",
    namespace: "dns",
    labels: { [appName]: "pdns" },
    port: 8_081,
    keepsAll: true,
    metrics: named(
      "pdns_auth",
      `udp_queries tcp_queries servfail_packets nxdomain_packets latency qsize_q backend_queries
      packetcache_hit packetcache_miss`,
    ),
  },
  {
    job: "galera",
    namespace: "dns",
    labels: { [appName]: `${scraper}-galera` },
    port: exporterPorts.galera,
    metrics: [
      "mysql_up",
      ...named(
        "mysql_global_status",
        `queries threads_connected wsrep_cluster_size wsrep_local_state wsrep_ready
        wsrep_flow_control_paused wsrep_local_recv_queue`,
      ),
    ],
  },
];

const inferenceTargets = (scraper: string): readonly Target[] => [
  {
    job: "inference",
    namespace: "inference",
    labels: { [appName]: "inference" },
    port: 9_113,
    keepsAll: true,
    metrics: ["inference_proxy_connections"],
  },
  {
    job: "ollama",
    namespace: "inference",
    labels: { [appName]: "inference" },
    port: 9_113,
    path: "/gpu",
    metrics: ["inference_gpu_found"],
  },
  {
    job: "gpu",
    namespace: scraper,
    labels: { [appName]: "gpu-exporter" },
    port: exporterPorts.gpu,
    metrics: named(
      "nvidia_smi",
      `command_exit_code utilization_gpu_ratio memory_used_bytes memory_total_bytes temperature_gpu
      power_draw_watts`,
    ),
  },
];

const appTargets = (core: CoreSettings): readonly Target[] =>
  appsIn(core).flatMap((app) => {
    const { name, metrics } = app;
    if (metrics === undefined || metrics === false) return [];
    const { path, port = app.port } = typeof metrics === "string" ? { path: metrics } : metrics;
    if (port === undefined) return [];
    const pods = { namespace: name, labels: podLabelsOf(app), port };
    return { job: `app/${name}`, ...pods, path, metrics: [], keepsAll: true, sampleLimit: 10_000 };
  });

/** @param scraper the namespace of the feature that collects */
export const podTargets = (core: CoreSettings, scraper: string): readonly Target[] => [
  {
    job: "kube-state-metrics",
    namespace: scraper,
    labels: { [appName]: "kube-state-metrics" },
    port: exporterPorts.state,
    hasOwnLabels: true,
    keepsAll: true,
    metrics: stateMetrics,
  },
  ...platformTargets(core),
  ...(hasGalera(core) ? dnsTargets(scraper) : []),
  ...(hasGpu(core) ? inferenceTargets(scraper) : []),
  ...appTargets(core),
];
