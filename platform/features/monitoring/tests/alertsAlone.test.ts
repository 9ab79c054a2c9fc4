import { features } from "../..";
import { objectAt, objectsAt, textAt } from "../../../../base/json";
import { sum } from "../../../../base/sum";
import { validate } from "../../../settings/validate";
import { exampleInput } from "../../../../tests/support/examples";
import { recordStack } from "../../../../tests/support/featureExamples";
import { collectedMetrics } from "./collectedMetrics";
import {
  completeStack,
  fileIn,
  jobsIn,
  objectIn,
  planIn,
  prometheusIn,
  ruleFilesIn,
  settingsWith,
} from "./stack";

const monitoring = { alertsOnly: true, alerts: { ntfy: true, heartbeat: true } };
const settings = settingsWith({ ...completeStack, monitoring });
const [alone, whole] = [planIn(settings), planIn(settingsWith(completeStack))];
const jobs = objectsAt(fileIn(alone, "prometheus", "prometheus.yaml"), "scrape_configs");

it.each(["one-vm", "one-vps"])("requests at most 300 MiB in the example %s", (name) => {
  const { pods = [], releases } = planIn(settingsWith({ ...exampleInput(name), monitoring }));
  expect(pods.map((one) => one.name)).toEqual([
    "node-exporter",
    "kube-state-metrics",
    "prometheus",
  ]);
  expect(sum(pods.map(({ size }) => size.requestMiB))).toBeLessThanOrEqual(300);
  expect(releases).toBeUndefined();
});

it("has the rules and the volume of the whole monitoring", () => {
  expect(fileIn(alone, "prometheus", "rules.yaml")).toEqual(ruleFilesIn(whole).prometheus);
  const [claim, other] = [alone, whole].map((plan) =>
    objectIn(plan, "PersistentVolumeClaim", "prometheus"),
  );
  expect(claim).toMatchObject({ ...other, kind: "PersistentVolumeClaim" });
});

it("stores each metric that a rule reads, and no other", () => {
  const words = new Set(JSON.stringify(fileIn(alone, "prometheus", "rules.yaml")).match(/\w+/g));
  const scraped = jobs.filter((job) => job["metrics_path"] !== "/probe");
  const kept = scraped.flatMap((job) =>
    textAt(objectsAt(job, "metric_relabel_configs")[0], "regex").split("|"),
  );
  const read = collectedMetrics(settings).filter(
    (name) => words.has(name) && !/^(up$|probe_)/.test(name),
  );
  expect(kept).toEqual(expect.arrayContaining([...read, "kubespan_peer_up"]));
  expect(kept.filter((name) => !words.has(name))).toEqual([]);
});

it("leaves metrics-server to the tenants", () => {
  const tenants = [{ name: "alice", memoryGiB: 1, metricsServer: true }];
  const plan = planIn(settingsWith({ ...exampleInput("hybrid"), monitoring, tenants }), "tenants");
  expect(plan.releases?.map(({ chart }) => chart.name)).toEqual(["metrics-server"]);
});

it("warns of the keys of Grafana, and publishes no host name", () => {
  const { warnings, settings: own } = validate(
    { ...exampleInput("one-vm"), monitoring: { ...monitoring, hostname: "grafana.example.org" } },
    features,
  );
  expect(warnings.map(({ path }) => path)).toContain("monitoring.hostname");
  expect(JSON.stringify(own && planIn(own))).not.toContain("grafana.example.org");
});

it("creates one Secret, whose change restarts Alertmanager", async () => {
  const { requests } = await recordStack({ ...exampleInput("one-vm"), monitoring }, features);
  const own = requests.filter(({ name }) => name.includes("monitoring"));
  expect(own.filter(({ type }) => type.endsWith(":Secret"))).toHaveLength(1);
  const pod = own.find(
    ({ name, type }) => name.endsWith("/prometheus") && type.endsWith(":Deployment"),
  );
  expect(
    Object.keys(objectAt(pod?.properties, "spec", "template", "metadata", "annotations")),
  ).toHaveLength(2);
});

it("lets Prometheus 3 read metrics without a known Content-Type", () => {
  const scraped = [...jobs, ...jobsIn(settingsWith(completeStack))].filter(
    (job) => job["metrics_path"] !== "/probe",
  );
  expect(new Set(scraped.map((job) => job["fallback_scrape_protocol"]))).toEqual(
    new Set(["PrometheusText0.0.4"]),
  );
  expect(prometheusIn(whole)["scrapeClasses"]).toMatchObject([
    { default: true, fallbackScrapeProtocol: "PrometheusText0.0.4" },
  ]);
});
