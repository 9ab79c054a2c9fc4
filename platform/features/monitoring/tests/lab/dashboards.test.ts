import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { stringify } from "yaml";
import { type JsonObject, numberAt, objectsAt, textAt } from "../../../../../base/json";
import { run } from "../../../../../base/processes";
import { exampleInput } from "../../../../../tests/support/examples";
import { dashboardFiles } from "../../dashboards";
import { exportDashboards } from "../../dashboards/export";
import { collectedMetrics } from "../collectedMetrics";
import { dashboardQueries } from "../dashboardQueries";
import { completeStack, settingsWith } from "../stack";

const settings = settingsWith(completeStack);
const dashboards = Object.values(dashboardFiles(settings)).map(
  (text) => JSON.parse(text) as JsonObject,
);
const directory = mkdtempSync(path.join(tmpdir(), "hybrid-dashboards-"));
afterAll(() => {
  rmSync(directory, { recursive: true });
});

const queries = dashboardQueries(settings);

async function promtool(verb: string, content: object): Promise<string> {
  writeFileSync(path.join(directory, "input.yaml"), stringify(content));
  return (await run("promtool", [verb, "rules", "input.yaml"], { cwd: directory })).output;
}

/** The words that are neither labels, texts, functions nor operators. */
const metricsIn = (expr: string): readonly string[] =>
  expr
    .replaceAll(/"[^"]*"/g, "")
    .replaceAll(/\{.*?\}|\[.*?\]|\b(by|on|group_left) \(.*?\)/g, " ")
    .match(/\b(?!(and|or|unless|bool)\b)[A-Za-z_]\w*\b(?!\s*\()/g) ?? [];

it("names only metrics that are collected", () => {
  const ofFeatures = (settings.features ?? [])
    .flatMap(({ plan }) => plan.asks?.monitoring ?? [])
    .flatMap(({ targets = [] }) => targets.flatMap(({ metrics }) => metrics));
  const collected = ["ALERTS", ...collectedMetrics(settings), ...ofFeatures];
  expect(queries.filter(({ expr }) => metricsIn(expr).length === 0)).toEqual([]);
  expect(
    queries.flatMap(({ expr }) => metricsIn(expr)).filter((name) => !collected.includes(name)),
  ).toEqual([]);
});

it("has only queries that promtool parses", async () => {
  const rules = queries.map(({ expr }, index) => ({ record: `query${index}`, expr }));
  expect(await promtool("check", { groups: [{ name: "panels", rules }] })).toContain(
    `SUCCESS: ${rules.length} rules`,
  );
});

it("computes the panels that join or relabel series", async () => {
  const claim = 'namespace="wiki",persistentvolumeclaim="data"';
  const series = {
    'envoy_cluster_upstream_rq_total{envoy_cluster_name="gateway/cilium-gateway-public/my-app_my-app_80"}':
      "0+120x10",
    'envoy_cluster_upstream_rq_total{envoy_cluster_name="gateway/cilium-gateway-public/other_wiki_80"}':
      "0+60x10",
    'kube_pod_container_resource_requests{resource="memory",node="a",namespace="n",pod="runs"}':
      "2+0x10",
    'kube_pod_container_resource_requests{resource="memory",node="a",namespace="n",pod="ended"}':
      "4+0x10",
    'kube_pod_status_phase{phase="Running",namespace="n",pod="runs"}': "1+0x10",
    'kube_pod_status_phase{phase="Running",namespace="n",pod="ended"}': "0+0x10",
    'kube_node_status_allocatable{resource="memory",node="a"}': "8+0x10",
    [`kubelet_volume_stats_available_bytes{${claim}}`]: "1200-60x10",
    [`kube_persistentvolumeclaim_resource_requests_storage_bytes{${claim}}`]: "5+0x10",
    [`kube_persistentvolumeclaim_info{${claim},storageclass="proxmox"}`]: "1+0x10",
    'container_memory_working_set_bytes{job="containers",namespace="wiki",pod="p",container="c"}':
      "3+0x10",
    'kube_pod_container_resource_limits{resource="memory",namespace="wiki",pod="p",container="c"}':
      "4+0x10",
  };
  const expected = [
    ["Applications/Requests", '{namespace="my-app"}', 2],
    ["Applications/Nearest to their memory limit", '{namespace="wiki",container="c"}', 0.75],
    ["Cluster/Memory requested", '{node="a"}', 0.25],
    ["Storage/Time until a volume is full", `{${claim}}`, 600],
    ["Storage/Claimed by storage class", '{storageclass="proxmox"}', 5],
  ] as const;
  const test = {
    interval: "1m",
    input_series: Object.entries(series).map(([name, values]) => ({ series: name, values })),
    promql_expr_test: expected.map(([panel, labels, value]) => ({
      expr: queries.find(({ name }) => name === panel)?.expr,
      eval_time: "10m",
      exp_samples: [{ labels, value }],
    })),
  };
  expect(await promtool("test", { tests: [test] })).toContain("SUCCESS");
});

it("fills each row of the grid, and selects each data source by a variable", () => {
  for (const dashboard of dashboards) {
    const panels = objectsAt(dashboard, "panels");
    const widths = new Map<number, number>();
    for (const panel of panels) {
      const row = numberAt(panel, "gridPos", "y");
      widths.set(row, (widths.get(row) ?? 0) + numberAt(panel, "gridPos", "w"));
    }
    expect(new Set(widths.values())).toEqual(new Set([24]));
    const declared = objectsAt(dashboard, "templating", "list").map(
      (one) => `\${${textAt(one, "name")}}`,
    );
    expect(declared).toEqual(
      expect.arrayContaining(panels.map((panel) => textAt(panel, "datasource", "uid"))),
    );
  }
});

it("exports only the dashboards of what a stack has", () => {
  const folder = path.join(directory, "dist/dashboards/mine");
  exportDashboards(directory, "mine", settings);
  expect(readdirSync(folder)).toEqual(
    expect.arrayContaining(["dns.json", "models.json", "postgres.json"]),
  );
  const telemetry = { endpoint: "https://otel.example.org:4318" };
  exportDashboards(directory, "mine", settingsWith({ ...exampleInput("one-vm"), telemetry }));
  expect(readdirSync(folder)).toEqual(["applications.json", "cluster.json", "storage.json"]);
  expect(readFileSync(path.join(folder, "cluster.json"), "utf8")).not.toContain("ALERTS");
});
