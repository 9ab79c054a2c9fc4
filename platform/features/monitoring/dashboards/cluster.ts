import { topologyOf } from "../../../../config/model/nodes/topology";
import type { CoreSettings } from "../../../../config/sections/settings";
import { hostnameFails } from "../collection/targets";
import {
  bars,
  type Dashboard,
  filling,
  graph,
  members,
  none,
  percentile,
  rate,
  rateBy,
  stat,
} from "./dashboard";

const days = 86_400;
const memoryUsed =
  "1 - max by (node) (node_memory_MemAvailable_bytes / node_memory_MemTotal_bytes)";
/** Tunnels and pod interfaces carry the same bytes again. */
const networkCards = '{device=~"(en|eth).*"}';

/** Requests of ended pods no longer count. */
const requested = `sum by (node) (kube_pod_container_resource_requests{resource="memory",node!=""}
  and on (namespace, pod) kube_pod_status_phase{phase=~"Pending|Running"} == 1)
  / max by (node) (kube_node_status_allocatable{resource="memory"})`;

/** @param hasAlerts whether Prometheus evaluates the alerts */
export function clusterDashboard(core: CoreSettings, hasAlerts: boolean): Dashboard {
  const controlPlanes = core.nodes.filter(({ role }) => role === "controlplane").length;
  const firing = 'ALERTS{alertstate="firing",alertname!="Heartbeat"}';
  const unsealed = stat(
    "Unsealed Vault nodes",
    "count(max by (pod) (vault_core_unsealed) == 1) or vector(0)",
    members(topologyOf(core).quorum.length),
  );
  return {
    name: "cluster",
    title: "Cluster",
    rows: [
      [
        stat(
          "Ready nodes",
          'sum(kube_node_status_condition{condition="Ready",status="true"})',
          members(core.nodes.length),
        ),
        stat("etcd members with a leader", "sum(etcd_server_has_leader)", members(controlPlanes)),
        ...(core.vault.external ? [] : [unsealed]),
        stat("Pending pods", 'sum(kube_pod_status_phase{phase="Pending"})', none),
        stat("Host names that fail", `sum(${hostnameFails})`, none),
        stat(
          "Next certificate expiry",
          "min(certmanager_certificate_expiration_timestamp_seconds > 0) - time()",
          {
            unit: "s",
            limits: { orange: 20 * days, red: 7 * days },
          },
        ),
      ],
      [
        ...(hasAlerts
          ? [graph("Firing alerts", { "{{alertname}}": `count by (alertname) (${firing})` })]
          : []),
        bars("Memory requested", { "{{node}}": requested }, filling),
        graph("Restarts in an hour", {
          "{{namespace}}":
            "sum by (namespace) (increase(kube_pod_container_status_restarts_total[1h])) > 0",
        }),
      ],
      [
        graph(
          "CPU",
          { "{{node}}": `1 - avg by (node) (${rate('node_cpu_seconds_total{mode="idle"}')})` },
          filling,
        ),
        graph("Memory", { "{{node}}": memoryUsed }, filling),
        graph(
          "Network",
          {
            "{{node}} in": rateBy("node", `node_network_receive_bytes_total${networkCards}`),
            "{{node}} out": rateBy("node", `node_network_transmit_bytes_total${networkCards}`),
          },
          { unit: "Bps" },
        ),
      ],
      [
        graph(
          "Latency to each node",
          {
            "{{node}} ({{site}})": 'probe_duration_seconds{job="link"} and probe_success == 1',
          },
          { unit: "s", description: "A TCP connection from the node that collects the metrics." },
        ),
        graph(
          "etcd round trip, 99th percentile",
          {
            "{{node}}": percentile(
              0.99,
              "node",
              "etcd_network_peer_round_trip_time_seconds_bucket",
            ),
          },
          { unit: "s" },
        ),
        graph(
          "etcd disk sync, 99th percentile",
          {
            "{{node}}": percentile(0.99, "node", "etcd_disk_wal_fsync_duration_seconds_bucket"),
          },
          { unit: "s", description: "etcd needs less than 10 ms." },
        ),
      ],
      [
        graph(
          "Gateway responses",
          {
            "{{envoy_response_code_class}}xx": rateBy(
              "envoy_response_code_class",
              'envoy_http_downstream_rq_xx{envoy_http_conn_manager_prefix!~".*(admin|metrics|health).*"}',
            ),
          },
          { unit: "reqps" },
        ),
        graph(
          "Kubernetes API responses",
          { "{{code}}": rateBy("code", "apiserver_request_total") },
          { unit: "reqps" },
        ),
        graph(
          "Packets that Cilium drops",
          { "{{reason}}": `${rateBy("reason", "cilium_drop_count_total")} > 0` },
          { unit: "pps" },
        ),
      ],
    ],
  };
}
