import { topologyOf } from "../../../../config/model/nodes/topology";
import type { CoreSettings } from "../../../../config/sections/settings";
import {
  type Dashboard,
  filling,
  graph,
  logs,
  members,
  percentile,
  rate,
  rateBy,
  stat,
} from "./dashboard";

/** Cilium names a backend `<gateway>/<namespace>_<service>_<port>`. */
export const backendsIn = (namespaces: string): string =>
  `envoy_cluster_name=~".+/(${namespaces})_[^/]+"`;

const queries = `${rate("pdns_auth_udp_queries")} + ${rate("pdns_auth_tcp_queries")}`;
const hits = `sum(${rate("pdns_auth_packetcache_hit")})`;
const misses = `sum(${rate("pdns_auth_packetcache_miss")})`;

export const dnsDashboard = (core: CoreSettings): Dashboard => ({
  name: "dns",
  title: "DNS",
  rows: [
    [
      stat(
        "Name servers",
        'sum(up{job="powerdns",pod!~"pdns-api-.*"})',
        members(core.dns.nameServers.length),
      ),
      // 4 is the state Synced.
      stat(
        "Synced Galera nodes",
        "count(mysql_global_status_wsrep_local_state == 4) or vector(0)",
        members(topologyOf(core).quorum.length),
      ),
      stat("Queries", `sum(${queries})`, { unit: "reqps" }),
      stat("Answers from the cache", `${hits} / (${hits} + ${misses} > 0)`, {
        unit: "percentunit",
      }),
    ],
    [
      graph("Queries", { "{{node}}": `sum by (node) (${queries})` }, { unit: "reqps" }),
      graph(
        "Negative answers",
        {
          SERVFAIL: `sum(${rate("pdns_auth_servfail_packets")})`,
          NXDOMAIN: `sum(${rate("pdns_auth_nxdomain_packets")})`,
        },
        { unit: "reqps" },
      ),
      graph("Time to answer", { "{{node}}": "max by (node) (pdns_auth_latency)" }, { unit: "µs" }),
    ],
    [
      graph("Members that each Galera node sees", {
        "{{node}}": "mysql_global_status_wsrep_cluster_size",
      }),
      graph("Writes that wait to be applied", {
        "{{node}}": "mysql_global_status_wsrep_local_recv_queue",
      }),
      graph(
        "Database queries",
        { "{{node}}": rateBy("node", "mysql_global_status_queries") },
        { unit: "reqps" },
      ),
    ],
    [logs("Logs", '{k8s_namespace_name="dns"}')],
  ],
});

const toModels = backendsIn("inference");

export const modelsDashboard: Dashboard = {
  name: "models",
  title: "Models",
  rows: [
    [
      stat("GPU", "max(nvidia_smi_utilization_gpu_ratio)", { unit: "percentunit" }),
      stat("GPU memory", "max(nvidia_smi_memory_used_bytes / nvidia_smi_memory_total_bytes)", {
        ...filling,
        limits: { orange: 0.9, red: 0.98 },
      }),
      stat("Temperature", "max(nvidia_smi_temperature_gpu)", {
        unit: "celsius",
        limits: { orange: 80, red: 88 },
      }),
      stat(
        "Energy in this period",
        "sum(avg_over_time(nvidia_smi_power_draw_watts[$__range])) * $__range_s / 3600",
        {
          unit: "watth",
          description: "The mean power of the GPU, times the selected period.",
        },
      ),
    ],
    [
      graph("GPU", { "{{node}}": "nvidia_smi_utilization_gpu_ratio" }, { unit: "percentunit" }),
      graph(
        "GPU memory",
        {
          "{{node}}": "nvidia_smi_memory_used_bytes",
          "{{node}} total": "nvidia_smi_memory_total_bytes",
        },
        { unit: "bytes" },
      ),
      graph("Power", { "{{node}}": "nvidia_smi_power_draw_watts" }, { unit: "watt" }),
    ],
    [
      graph(
        "Responses",
        {
          "{{envoy_response_code_class}}xx": rateBy(
            "envoy_response_code_class",
            `envoy_cluster_upstream_rq_xx{${toModels}}`,
          ),
        },
        { unit: "reqps" },
      ),
      graph(
        "Duration, 95th percentile",
        {
          requests: percentile(0.95, "job", `envoy_cluster_upstream_rq_time_bucket{${toModels}}`),
        },
        { unit: "ms", description: "Until the end of the answer." },
      ),
      graph("Connections", { "{{state}}": "sum by (state) (inference_proxy_connections)" }),
    ],
    [logs("Logs", '{k8s_namespace_name="inference"}')],
  ],
};
