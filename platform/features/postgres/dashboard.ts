import { type Dashboard, graph, logs } from "../monitoring/dashboards/dashboard";
import { namespace } from "./databases";

const ofPrimaries = "and on (pod) cnpg_pg_replication_in_recovery == 0";

export const dashboard: Dashboard = {
  name: "postgres",
  title: "PostgreSQL",
  rows: [
    [
      graph("Connections", { "{{datname}}": "sum by (datname) (cnpg_backends_total)" }),
      graph(
        "Size",
        { "{{datname}}": `sum by (datname) (cnpg_pg_database_size_bytes ${ofPrimaries})` },
        { unit: "bytes" },
      ),
    ],
    [
      graph("Replication lag", { "{{pod}}": "cnpg_pg_replication_lag" }, { unit: "s" }),
      graph("WAL segments that wait for the bucket", {
        "{{pod}}": `cnpg_collector_pg_wal_archive_status{value="ready"} ${ofPrimaries}`,
      }),
    ],
    [logs("Logs", `{k8s_namespace_name="${namespace}"}`)],
  ],
};
