import { nowhere, podsLosingDriver } from "../../../components/hybridCluster/deletions/csiUsers";
import type { Json, JsonObject } from "../../../base/json";

const pod = (name: string, nodeName: string, phase = "Running", driver = "secrets-store") => ({
  metadata: { namespace: "shop", name },
  spec: { nodeName, volumes: [{ emptyDir: {} }, { csi: { driver: `${driver}.csi.k8s.io` } }] },
  status: { phase },
});
const node = (name: string, taint: string) => ({
  metadata: { name, labels: { site: name } },
  spec: { taints: [{ key: taint, effect: "NoSchedule" }] },
});

const objects: Readonly<Record<string, Json>> = {
  "/api/v1/pods": [
    pod("at-home", "home"),
    pod("on-vps", "vps"),
    pod("unscheduled", "", "Pending"),
    pod("complete", "home", "Succeeded"),
    pod("failed", "home", "Failed"),
    {
      ...pod("stopped", "", "Succeeded"),
      metadata: { namespace: "shop", name: "stopped", deletionTimestamp: "2026-01-01T00:00:00Z" },
    },
    pod("other-driver", "home", "Running", "other"),
  ],
  "/api/v1/nodes": [node("home", "node.kubernetes.io/unschedulable"), node("vps", "reserved")],
};
const api = {
  ask: ({ path }: { path: string }) => Promise.resolve({ items: objects[path] ?? [] }),
};

const notAt = (site: string): JsonObject => ({
  nodeAffinity: {
    requiredDuringSchedulingIgnoredDuringExecution: {
      nodeSelectorTerms: [
        { matchExpressions: [{ key: "site", operator: "NotIn", values: [site] }] },
      ],
    },
  },
});

it.each<[string, JsonObject, string[]]>([
  ["no driver", nowhere, ["at-home", "on-vps", "unscheduled", "stopped (terminating)"]],
  ["the chart's placement", {}, []],
  ["a node selector", { nodeSelector: { site: "home" } }, ["on-vps"]],
  ["an affinity", { affinity: notAt("home") }, ["at-home"]],
  ["an affinity that every node meets", { affinity: notAt("moon") }, []],
  ["no tolerations, beside a cordoned node", { tolerations: [] }, ["on-vps"]],
  ["a toleration for the taint", { tolerations: [{ key: "reserved", operator: "Exists" }] }, []],
])("names the pods that lose the driver with %s", async (_, placement, names) => {
  expect(await podsLosingDriver(api, placement)).toEqual(names.map((name) => `shop/${name}`));
});
