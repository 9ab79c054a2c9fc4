import { bars, type Dashboard, filling, graph, logs, none, rate, rateBy, stat } from "./dashboard";
import { backendsIn } from "./services";

const selected = 'namespace=~"$namespace"';
const memory = `container_memory_working_set_bytes{${selected}}`;
const byContainer = (series: string): string => `max by (namespace, pod, container) (${series})`;

/** The rate of a counter of the Gateway, by the namespace of its backend and further labels. */
const ofGateway = (metric: string, labels = "", matchers = ""): string =>
  `sum by (namespace${labels}) (label_replace(${rate(`${metric}{${backendsIn("$namespace")}${matchers}}`)},
    "namespace", "$1", "envoy_cluster_name", ".+/([^_/]+)_[^/]+"))`;

/** Each application has the namespace of its name. Those of GitOps and of charts are here too. */
export const applicationsDashboard: Dashboard = {
  name: "applications",
  title: "Applications",
  filter: { metric: "kube_pod_info", label: "namespace" },
  rows: [
    [
      stat("Running pods", `sum(kube_pod_status_phase{phase="Running",${selected}})`),
      stat(
        "Missing pods",
        `sum(clamp_min(kube_deployment_spec_replicas{${selected}} - kube_deployment_status_replicas_available, 0)
        or clamp_min(kube_statefulset_replicas{${selected}} - kube_statefulset_status_replicas_ready, 0))`,
        none,
      ),
      stat(
        "Restarts in this period",
        `round(sum(increase(kube_pod_container_status_restarts_total{${selected}}[$__range])))`,
        none,
      ),
      stat("Memory", `sum(${memory})`, { unit: "bytes" }),
    ],
    [
      graph(
        "Requests",
        { "{{namespace}}": ofGateway("envoy_cluster_upstream_rq_total") },
        {
          unit: "reqps",
          description: "Through the Gateway. The home proxy is not counted.",
        },
      ),
      graph(
        "Server errors",
        {
          "{{namespace}}": ofGateway(
            "envoy_cluster_upstream_rq_xx",
            "",
            ',envoy_response_code_class="5"',
          ),
        },
        { unit: "reqps" },
      ),
      graph(
        "Duration, 95th percentile",
        {
          "{{namespace}}": `histogram_quantile(0.95, ${ofGateway("envoy_cluster_upstream_rq_time_bucket", ", le")})`,
        },
        { unit: "ms" },
      ),
    ],
    [
      graph("CPU cores", {
        "{{namespace}}": rateBy("namespace", `container_cpu_usage_seconds_total{${selected}}`),
      }),
      graph("Memory", { "{{namespace}}": `sum by (namespace) (${memory})` }, { unit: "bytes" }),
      bars(
        "Nearest to their memory limit",
        {
          "{{namespace}}/{{container}}": `sort_desc(topk(10, max by (namespace, container) (${byContainer(memory)}
          / ${byContainer('kube_pod_container_resource_limits{resource="memory"}')})))`,
        },
        filling,
      ),
    ],
    [logs("Logs", '{k8s_namespace_name=~"$namespace"}')],
  ],
};
