import { type InstalledChart, size, vpsWorkload } from "../../../catalog/chart";

export const images = {
  /** `tools/go/prometheus` has the same version. */
  prometheus: "quay.io/prometheus/prometheus:v3.17.0",
  /** These two have the version of `definitions`, and `tools/go/prometheus-operator` has their minor version. */
  operator: "quay.io/prometheus-operator/prometheus-operator:v0.93.1",
  reloader: "quay.io/prometheus-operator/prometheus-config-reloader:v0.93.1",
  alertmanager: "quay.io/prometheus/alertmanager:v0.35.1",
  nodeExporter: "quay.io/prometheus/node-exporter:v1.13.1",
  prober: "quay.io/prometheus/blackbox-exporter:v0.28.0",
  galeraExporter: "quay.io/prometheus/mysqld-exporter:v0.20.0",
  gpuExporter: "docker.io/utkuozdemir/nvidia_gpu_exporter:1.14.0",
  /** `tools/go/prometheus-operator` has the same version. */
  stateMetrics: "registry.k8s.io/kube-state-metrics/kube-state-metrics:v2.20.0",
  /** `tools/go/collector` has the same version. */
  collector: "docker.io/otel/opentelemetry-collector-k8s:0.165.0",
  loki: "docker.io/grafana/loki:3.7.10",
  grafana: "docker.io/grafana/grafana:13.2.9",
} as const;

/** Serves `kubectl top` and autoscalers. */
export const metricsServer = {
  name: "metrics-server",
  source: "3.13.1, kubernetes-sigs.github.io/metrics-server",
  nextVersion: { needs: "No step: it has no CRDs and no data." },
  release: "metrics-server",
  namespace: "kube-system",
  chart: "metrics-server",
  repository: "https://kubernetes-sigs.github.io/metrics-server",
  version: "3.13.1",
  timeoutSeconds: 600,
  atomic: true,
  images: ["image"],
  workloads: [
    vpsWorkload("metrics-server", "", {
      replicas: { path: "replicas", default: 1, count: 1 },
      size: size(20, 64, 192),
      ports: [10250],
    }),
  ],
} as const satisfies InstalledChart;

/** The CRDs of Prometheus Operator. */
export const definitions = {
  name: "prometheus-operator-crds",
  source: "31.0.1, prometheus-community.github.io/helm-charts",
  nextVersion: { needs: "The images `operator` and `reloader` of its `appVersion`." },
  release: "prometheus-operator-crds",
  namespace: "monitoring",
  chart: "prometheus-operator-crds",
  repository: "https://prometheus-community.github.io/helm-charts",
  version: "31.0.1",
  timeoutSeconds: 600,
  atomic: false,
  workloads: [],
} as const satisfies InstalledChart;
