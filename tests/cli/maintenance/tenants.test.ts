import { forecastDrain } from "../../../cli/commands/upgrade/drainForecast";
import { drain } from "../../../cli/deploy/nodes/drain";
import { podProblems } from "../../../cli/deploy/nodes/health";
import { namespaceOf } from "../../../cli/stack/cluster/objects";
import type { JsonObject } from "../../../base/json";
import { priorityClass } from "../../../platform/features/tenants/defaults";
import { closeFakeNodes, FakeNodes } from "./fakeNodes";

afterEach(closeFakeNodes);

/** A pod that is not ready, and fills a node. */
const pod = (namespace: string, nodeName: string, metadata: object = {}): JsonObject => ({
  metadata: { name: "web", namespace, ...metadata },
  spec: {
    nodeName,
    priorityClassName: namespace === "tenant-alice" ? priorityClass.metadata.name : "",
    containers: [{ resources: { requests: { memory: "3Gi" } } }],
  },
});
const managed = { ownerReferences: [{ kind: "ReplicaSet", name: "web-5d8f", controller: true }] };

it("waits for the owner's pods only", () => {
  expect(podProblems([pod("tenant-alice", "a"), pod("wiki", "a")])).toEqual([
    "pod wiki/web is not ready",
  ]);
});

it("does not wait for a pod that lacks the graphics, whose driver the upgrade installs", () => {
  const lacking = (resource: string): JsonObject => ({
    metadata: { name: "web", namespace: resource },
    status: {
      conditions: [{ type: "PodScheduled", message: `1 Insufficient hybrid.cluster/${resource}.` }],
    },
  });
  expect(podProblems(["graphics", "usb-0"].map(lacking))).toEqual(["pod usb-0/web is not ready"]);
});

it("refuses no drain for the pods of a tenant, or for the room that they take", () => {
  const nodes = ["a", "b"].map((name) => ({
    metadata: { name },
    status: { allocatable: { cpu: "2", memory: "4Gi", pods: "110" } },
  }));
  const refusals = (namespace: string): readonly string[] => {
    const pods = [pod("wiki", "a", managed), pod(namespace, "a"), pod(namespace, "b")];
    return forecastDrain("a", { nodes, pods, volumes: [], budgets: [] }).refusals;
  };
  expect(refusals("tenant-alice")).toEqual([]);
  expect(refusals("shop")).toHaveLength(3);
});

describe("a drain", () => {
  async function argumentsWith(
    ...pods: readonly JsonObject[]
  ): Promise<readonly string[] | undefined> {
    const fake = await FakeNodes.start();
    for (const one of pods)
      fake.cluster.set(`/api/v1/namespaces/${namespaceOf(one)}/pods/web`, one);
    let last: readonly string[] | undefined;
    fake.programs["kubectl"] = (args) => ((last = args), {});
    await drain(await fake.open(), "a");
    return last;
  }

  it("deletes a pod without a controller only if it is a tenant's", async () => {
    const ofTenant = pod("tenant-alice", "a");
    expect(await argumentsWith(ofTenant, pod("wiki", "a", managed))).toContain("--force");
    expect(await argumentsWith(ofTenant, pod("wiki", "a"))).not.toContain("--force");
    expect(await argumentsWith(pod("wiki", "a", managed))).not.toContain("--force");
  });

  it("does not take the pod of a tenant for a PostgreSQL primary", async () => {
    const primary = { labels: { "cnpg.io/instanceRole": "primary", "cnpg.io/cluster": "none" } };
    expect(await argumentsWith(pod("tenant-alice", "b", primary))).toContain("drain");
    await expect(argumentsWith(pod("databases", "b", primary))).rejects.toThrow("none not found");
  });
});
