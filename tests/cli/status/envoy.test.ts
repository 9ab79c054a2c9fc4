import { statusThrough } from "../../../cli/health/status/clusterStatus";
import { exitCodeOfReport, hasFailedDeployment } from "../../../cli/health/status/report";
import { statusScreen } from "../../../cli/health/status/screen";
import { settings } from "../../support/settings";
import { StatusCluster } from "../../support/statusCluster";

/* The drill `gateway` gets the metrics from the real Envoy. */

const base = settings();
const path = "/api/v1/namespaces/kube-system/pods/cilium-envoy:9964/proxy/metrics";
const table = (name: string, loaded: number, rejected: number): string =>
  `envoy_http_rds_config_reload{envoy_rds_route_config="${name}"} ${loaded}\n` +
  `envoy_http_rds_update_rejected{envoy_rds_route_config="${name}"} ${rejected}\n`;

it.each([
  ["has no table", "", 0, /: healthy/],
  ["has loaded its table", table("a", 1, 0), 0, /: healthy/],
  ["never loaded one of its tables", table("a", 1, 0) + table("b", 0, 1), 1, /answers\s+404/],
  ["has an earlier table", table("a", 0, 0) + table("b", 1, 10), 0, /older\s+ones/],
  ["the role may not ask", 403, 0, /routes are not checked/],
  ["does not answer", 503, 0, /routes are not checked/],
])("judges an Envoy that %s", async (_, answer, code, text) => {
  const api = new StatusCluster(base);
  const ports = [{ name: "envoy-metrics", containerPort: 9964 }];
  const containers = [{ name: "cilium-envoy", image: "ghcr.io/x/envoy:v1", ports }];
  api.set("pods", "kube-system/cilium-envoy", { spec: { containers } });
  if (typeof answer === "number") api.refused.set(path, answer);
  else api.logs.set("proxy", answer);
  const { report } = await statusThrough(api, { stack: "main", settings: base });
  expect(api.requests).toContain(path);
  expect(statusScreen(report)).toMatch(text);
  expect([exitCodeOfReport(report), hasFailedDeployment(report)]).toEqual([code, false]);
});
