import type { ApiObject } from "../../kubernetes/apiObject";
import { clusterView, isSettled } from "../../summary/clusterView";
import { summary } from "../../summary/summary";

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

it("shows the nodes of each workload, and why a pod cannot be scheduled", async () => {
  const waiting = condition("PodScheduled", "False", "Insufficient nvidia.com/gpu");
  const objects = [
    ...ready,
    workload("StatefulSet", "model", 1),
    pod("StatefulSet/model", "", waiting),
  ];
  const text = summary(await viewOf(objects), "kubeconfig");
  expect(text).toMatch(/apps\/web +Deployment +2\/2 +a ×2\n/);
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
  expect(summary(view, "kubeconfig")).toMatch(/a +requests 512 +limits 2048 +of 8192 MiB/);
});
