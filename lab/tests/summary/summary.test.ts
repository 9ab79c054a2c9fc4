import type { ApiObject } from "../../kubernetes/apiObject";
import { clusterView, isSettled } from "../../summary/clusterView";
import { type LabRun, summary } from "../../summary/summary";

const condition = (type: string, status: string, message = "") => ({
  conditions: [{ type, status, message }],
});

const node = (name: string, status = "True"): ApiObject => ({
  apiVersion: "v1",
  kind: "Node",
  metadata: { name },
  status: condition("Ready", status),
});

const workload = (kind: string, name: string, replicas: number): ApiObject => ({
  apiVersion: "apps/v1",
  kind,
  metadata: { name, namespace: "apps" },
  spec: { replicas },
});

const pod = (owner: string, nodeName: string, status = condition("Ready", "True")): ApiObject => {
  const [kind = "", name = ""] = owner.split("/");
  const metadata = { name: "pod", namespace: "apps", ownerReferences: [{ kind, name }] };
  return { apiVersion: "v1", kind: "Pod", metadata, spec: { nodeName }, status };
};

const viewOf = (objects: readonly ApiObject[]) =>
  clusterView({
    get: () => Promise.resolve(undefined),
    list: (apiVersion, kind) =>
      Promise.resolve(objects.filter((one) => one.apiVersion === apiVersion && one.kind === kind)),
  });

const run: LabRun = {
  changes: "3 created",
  warnings: [],
  logFile: "pulumi.log",
  kubeconfigFile: "kubeconfig",
  mapFile: "/project/.lab/lab/map.html",
  isVerbose: false,
};

const web = [workload("Deployment", "web", 2), pod("ReplicaSet/web-5f6d", "a")];
const ready = [node("a"), node("b"), ...web, pod("ReplicaSet/web-5f6d", "a")];

it.each([
  ["every pod and node is ready", ready, true],
  ["there is no node", [], false],
  ["a node is not ready", [...ready, node("c", "Unknown")], false],
  ["a pod is missing", [node("a"), ...web], false],
  [
    "a pod is not ready",
    [node("a"), ...web, pod("ReplicaSet/web-1", "a", { conditions: [] })],
    false,
  ],
  ["a Deployment has no replicas", [...ready, workload("Deployment", "off", 0)], true],
])("detects whether the cluster is settled: %s", async (_, objects, expected) => {
  expect(isSettled(await viewOf(objects))).toBe(expected);
});

it("shows why a pod cannot be scheduled, and with --verbose the nodes of each workload", async () => {
  const waiting = condition("PodScheduled", "False", "Insufficient nvidia.com/gpu");
  const objects = [
    ...ready,
    workload("StatefulSet", "model", 1),
    pod("StatefulSet/model", "", waiting),
  ];
  const view = await viewOf(objects);
  expect(summary(view, { ...run, isVerbose: true })).toMatch(/apps\/web +Deployment +2\/2 +a ×2\n/);
  const text = summary(view, run);
  expect(text).toMatch(/Workloads: 1 of 2 are ready.*\n +apps\/model +StatefulSet +0\/1\n/);
  expect(text).toContain("apps/model waits for a node: Insufficient nvidia.com/gpu");
});

it("shows the memory of the running pods by node", async () => {
  const containers = [{ resources: { requests: { memory: "256Mi" }, limits: { memory: "1Gi" } } }];
  const sized = (nodeName: string, phase = "Running"): ApiObject => ({
    ...pod("Job/a", nodeName),
    spec: { nodeName, containers },
    status: { phase },
  });
  const a = { ...node("a"), status: { allocatable: { memory: "8Gi" } } };
  const view = await viewOf([a, sized("a"), sized("a"), sized("a", "Succeeded"), sized("b")]);
  expect(summary(view, run)).toMatch(/\n +a .* 512\/2048 of 8192 +NotReady\n/);
});

it("fits one screen with five nodes, and any number of ready workloads and warnings", async () => {
  const names = Array.from({ length: 40 }, (_, index) => `w${index}`);
  const objects = names.flatMap((name) => [
    workload("StatefulSet", name, 1),
    pod(`StatefulSet/${name}`, "w0"),
  ]);
  const view = await viewOf([...names.slice(0, 5).map((name) => node(name)), ...objects]);
  const lines = summary(view, { ...run, warnings: names }).split("\n");
  expect(lines).toContain("  and 37 more in the log");
  expect(lines.at(-1)).toBe(`Map: ${run.mapFile}`);
  expect(lines.length).toBeLessThan(24);
});
