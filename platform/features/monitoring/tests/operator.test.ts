import { platformParts } from "../../../../cli/health/status/platformParts";
import { objectsOf } from "../../../../config/model/plans/planObjects";
import { type JsonObject, numberAt, objectsAt, textAt } from "../../../../base/json";
import { exampleInput } from "../../../../tests/support/examples";
import { roleName } from "../../tenants/role";
import { definitions, images } from "../images";
import { statefulSetName } from "../operator";
import { jobsIn, objectIn, planIn, problemsWith, prometheusIn, settingsWith } from "./stack";

const hybrid = exampleInput("hybrid");
const gitops = { url: "https://git.example.org/me/cluster.git" };
const tenants = ["alice", "bob"].map((name) => ({ name, memoryGiB: 1 }));
const apps = [{ name: "wiki", workloads: "external", site: "home", port: 3000 }];
const settings = settingsWith({ ...hybrid, monitoring: {}, gitops, tenants, apps });
const plan = planIn(settings);
const prometheus = prometheusIn(plan);
const namedIn = (key: string, kind: string, name: string) =>
  objectsOf(planIn(settings, key)).find(
    (one) => one.kind === kind && one.metadata.name === name,
  ) as JsonObject | undefined;

it("mounts the directory of the former Deployment as the database of Prometheus", () => {
  const [server] = objectsAt(prometheus, "containers");
  expect(server?.["volumeMounts"]).toEqual([
    { name: "data", mountPath: "/prometheus", subPath: "prometheus" },
  ]);
  expect(prometheus["volumes"]).toContainEqual({
    name: "data",
    persistentVolumeClaim: { claimName: "prometheus" },
  });
  expect(prometheus).not.toHaveProperty("storage");
});

it("lets 'hybrid status' expect the operator's StatefulSet", () => {
  expect(platformParts(settings).flatMap(({ expected }) => expected)).toContainEqual({
    kind: "StatefulSet",
    namespace: "monitoring",
    name: statefulSetName,
    replicas: 1,
  });
});

it("pins the operator and its reloader to one version", () => {
  expect(images.reloader.split(":")[1]).toBe(images.operator.split(":")[1]);
});

it("keeps the CRDs when the section is removed", () => {
  expect(plan.releases?.find(({ chart }) => chart === definitions)?.values).toMatchObject({
    crds: { annotations: { "helm.sh/resource-policy": "keep" } },
  });
});

it("installs Flux after the CRDs, and also without monitoring", () => {
  const needsOf = ({ features = [] }: typeof settings) =>
    features.find(({ key }) => key === "gitops")?.needs;
  expect([settings, settingsWith({ ...hybrid, gitops })].map(needsOf)).toEqual([
    ["monitoring"],
    [],
  ]);
});

it("gives no job of the platform the limit of the monitors", () => {
  const limits = jobsIn(settings).map((job) => numberAt(job, "sample_limit"));
  expect(Math.min(...limits)).toBeGreaterThan(numberAt(prometheus, "enforcedSampleLimit"));
});

it("lets the operator write only events outside its namespace", () => {
  const writes = objectsAt(objectIn(plan, "ClusterRole", "hybrid-monitoring-operator"), "rules")
    .filter(({ verbs }) => (verbs as string[]).some((verb) => !/^(get|list|watch)$/.test(verb)))
    .flatMap(({ resources }) => resources);
  expect(writes).toEqual(["events"]);
});

it("opens only the namespaces of applications to Prometheus", () => {
  const policy = namedIn("monitoring", "CiliumClusterwideNetworkPolicy", "hybrid-monitoring-apps");
  expect(objectsAt(policy, "spec", "endpointSelector", "matchExpressions")).toMatchObject([
    { operator: "In", values: ["wiki"] },
  ]);
  const withoutApps = objectsOf(planIn(settingsWith({ ...hybrid, monitoring: {} })));
  expect(withoutApps.map(({ metadata }) => metadata.name)).not.toContain("hybrid-monitoring-apps");
});

it("accepts the name of an owner's alert in 'mute'", () => {
  expect(problemsWith({ ...hybrid, monitoring: { alerts: { mute: ["WikiSlow"] } } })).toEqual([]);
});

describe("a tenant", () => {
  it("has no right on the kinds of the operator", () => {
    const groups = objectsAt(namedIn("tenants", "ClusterRole", roleName), "rules").flatMap(
      ({ apiGroups }) => apiGroups,
    );
    expect(groups).toContain("apps");
    expect(JSON.stringify(groups)).not.toMatch(/monitoring\.coreos\.com|\*/);
  });

  it("is outside each selector of namespaces", () => {
    const selectors = Object.entries(prometheus).filter(([key]) =>
      key.endsWith("NamespaceSelector"),
    );
    expect(selectors).toHaveLength(4);
    for (const [, selector] of selectors) {
      expect(selector).toEqual({
        matchExpressions: [{ key: "hybrid.cluster/tenant", operator: "DoesNotExist" }],
      });
    }
  });

  it("is no target of the owner's monitors", () => {
    const [drop] = objectsAt(objectsAt(prometheus, "scrapeClasses")[0], "relabelings");
    expect([textAt(drop, "action"), textAt(drop, "regex")]).toEqual([
      "drop",
      "tenant-alice|tenant-bob",
    ]);
  });
});
