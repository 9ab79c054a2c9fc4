import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { type JsonObject, objectsAt, textAt } from "../../../../base/json";
import type { ControlPlane } from "../../../../lab/controlPlane/controlPlane";
import { ApiClient } from "../../../../lab/kubernetes/apiClient";
import type { ApiObject } from "../../../../lab/kubernetes/apiObject";
import { describeWithControlPlane, until } from "../../../../lab/tests/supervisor/testLab";
import { podsCanBeScheduled } from "../../../../policies/rules/placement/podsCanBeScheduled";
import { podsFitTheirNodes } from "../../../../policies/rules/placement/podsFitTheirNodes";
import { configuration, hostnames, manifest, node, server } from "../../../policies/subjects";
import { type Subject, violationsOf } from "../../../support/violationsOf";
import { startAlone } from "../../grounds/controlPlane/alone";
import { type GeneratedCase, generatedCase, host } from "./generatedPods";

const firstSeed = Number(process.env["SEED"] ?? 0);
const cases = Array.from({ length: 120 }, (_, index) => generatedCase(firstSeed + index));

/** The pack's estimate for a worker. No kubelet runs here, so this test does not check it. */
const sizes = {
  cx23: { cpu: "1950m", memory: "3274Mi" },
  cx33: { cpu: "3950m", memory: "7288Mi" },
};

const object = (
  kind: string,
  metadata: ApiObject["metadata"],
  fields: JsonObject = {},
): ApiObject => ({ apiVersion: "v1", kind, metadata, ...fields });

const runtimeClass = object(
  "RuntimeClass",
  { name: "tolerant" },
  {
    apiVersion: "node.k8s.io/v1",
    handler: "runc",
    scheduling: { nodeSelector: { rank: "1" }, tolerations: [{ operator: "Exists" }] },
  },
);

function volumeObjects({ id, accessMode, workloads }: GeneratedCase): readonly ApiObject[] {
  if (!workloads.some(({ spec }) => "volumes" in spec)) return [];
  const [accessModes, capacity] = [[accessMode], { storage: "1Gi" }];
  const nodeAffinity = {
    required: { nodeSelectorTerms: [{ matchExpressions: [hostnames(`${id}-0`)] }] },
  };
  const annotations = { "pv.kubernetes.io/bind-completed": "yes" };
  return [
    object(
      "PersistentVolume",
      { name: id },
      {
        spec: {
          accessModes,
          capacity,
          nodeAffinity,
          csi: { driver: "example.org", volumeHandle: id },
        },
      },
    ),
    object(
      "PersistentVolumeClaim",
      { name: id, namespace: "a", annotations },
      { spec: { accessModes, volumeName: id, resources: { requests: capacity } } },
    ),
  ];
}

const nodeObjects = ({ nodes }: GeneratedCase): readonly ApiObject[] =>
  nodes.map(({ name, labels, taints, serverType, maxPods }) =>
    object(
      "Node",
      { name, labels: { ...labels, [host]: name } },
      { spec: { taints }, status: { capacity: { ...sizes[serverType], pods: `${maxPods}` } } },
    ),
  );

const podObjects = ({ workloads }: GeneratedCase): readonly ApiObject[] =>
  workloads.flatMap(({ name, namespace, labels, replicas, spec }) =>
    Array.from({ length: replicas }, (_, index) =>
      object("Pod", { name: `${name}.${index}`, namespace, labels }, { spec }),
    ),
  );

const programOf = (one: GeneratedCase): readonly Subject[] => [
  ...one.nodes.flatMap(({ name, labels, taints, serverType, maxPods }) => {
    const kubelet = { extraConfig: { registerWithTaints: taints, maxPods } };
    const patch = JSON.stringify({ machine: { nodeLabels: labels, kubelet } });
    return [
      node(name, { role: "worker" }),
      server(name, { serverType }),
      configuration(name, [patch]),
    ];
  }),
  ...[runtimeClass, ...volumeObjects(one)].map((fields) =>
    manifest(`${fields.apiVersion.replace(/^v1/, "core/v1")}:${fields.kind}`, one.id, fields),
  ),
  ...one.workloads.map(({ name, namespace, labels, replicas, spec }) =>
    manifest(
      "apps/v1:Deployment",
      name,
      { spec: { replicas, template: { metadata: { labels }, spec } } },
      namespace,
    ),
  ),
];

/** A pod of another scheduler, or with a missing ResourceClaim, never enters the queue. */
const isDecided = (pod: ApiObject): boolean =>
  textAt(pod, "spec", "schedulerName") === "other" ||
  objectsAt(pod, "spec", "resourceClaims").length > 0 ||
  objectsAt(pod, "status", "conditions").length > 0;

/** The names of the workloads with a pod that the scheduler leaves pending. */
async function pendingWorkloads(client: ApiClient): Promise<ReadonlySet<string>> {
  const create = (one: ApiObject): Promise<ApiObject> => client.apply(one, { manager: "test" });
  const privileged = { "pod-security.kubernetes.io/enforce": "privileged" };
  for (const one of [
    ...["a", "b"].map((name) =>
      object("Namespace", { name, labels: { ...privileged, team: name } }),
    ),
    runtimeClass,
  ])
    await create(one);
  for (const objectsOf of [volumeObjects, nodeObjects, podObjects]) {
    const left = cases.values();
    const worker = async (): Promise<void> => {
      for (const next of left) for (const one of objectsOf(next)) await create(one);
    };
    await Promise.all(Array.from({ length: 8 }, worker));
  }
  const pods = await until("a decision for each pod", async () => {
    const unbound = await client.list("v1", "Pod", { fieldSelector: "spec.nodeName=" });
    return unbound.every(isDecided) ? unbound : undefined;
  });
  return new Set(pods.map((pod) => textAt(pod, "metadata", "name").replace(/\.\d+$/, "")));
}

describeWithControlPlane("the pack, compared with the scheduler", () => {
  /** Workloads by the results of both, such as "pending refused". */
  const results: Record<string, string[]> = {};
  const count = (key: string): number => results[key]?.length ?? 0;

  beforeAll(async () => {
    const directory = mkdtempSync(path.join(tmpdir(), "scheduler-"));
    let [plane, client]: [ControlPlane?, ApiClient?] = [];
    let pending: ReadonlySet<string>;
    try {
      plane = await startAlone(directory, {
        "disable-admission-plugins": "ServiceAccount,TaintNodesByCondition",
      });
      // It would taint the nodes, which have no kubelet.
      const pid = plane.processes.find(({ name }) => name === "kube-controller-manager")?.pid;
      if (pid !== undefined) process.kill(pid);
      client = ApiClient.fromKubeconfig(plane.kubeconfig);
      pending = await pendingWorkloads(client);
    } finally {
      client?.close();
      await plane?.stop();
      rmSync(directory, { recursive: true, force: true });
    }
    for (const one of cases) {
      const program = programOf(one);
      const refusals = (await violationsOf(podsCanBeScheduled, program)).violations;
      const advisories = (await violationsOf(podsFitTheirNodes, program)).violations;
      for (const { name } of one.workloads) {
        const has = (messages: readonly string[], text = ""): boolean =>
          messages.some((message) => message.includes(`/${name}': ${text}`));
        const verdicts = {
          refused: has(refusals),
          warned: has(advisories, "can stay"),
          unchecked: has(advisories),
        };
        const [verdict = "silent"] = Object.entries(verdicts).find(([, isSo]) => isSo) ?? [];
        (results[`${pending.has(name) ? "pending" : "placed"} ${verdict}`] ??= []).push(name);
      }
    }
    process.stdout.write(
      `${Object.keys(results)
        .sort()
        .map((key) => `${key}: ${count(key)}`)
        .join(", ")}\n`,
    );
  });

  it("refuses no workload whose pods all have a node", () => {
    expect(results["placed refused"]).toBeUndefined();
    expect(count("pending refused")).toBeGreaterThan(20);
  });

  it("names each workload with a pending pod", () => {
    expect(results["pending silent"]).toBeUndefined();
    expect(count("pending warned")).toBeGreaterThan(20);
  });

  it("is silent about most workloads whose pods all have a node", () => {
    expect(count("placed silent")).toBeGreaterThan(
      2 * (count("placed warned") + count("placed unchecked")),
    );
  });

  it.each(["podAffinity", "topologySpreadConstraints", "volumes"])("has pods with %s", (field) => {
    expect(JSON.stringify(cases).split(`"${field}"`).length).toBeGreaterThan(12);
  });
});
