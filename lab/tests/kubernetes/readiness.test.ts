import type { JsonObject } from "../../../base/json";
import type { ApiReader } from "../../kubernetes/apiClient";
import type { ApiObject } from "../../kubernetes/apiObject";
import { isAwaitedByHelm, missing } from "../../kubernetes/readiness";
import { ownConditions } from "../../kubernetes/statusConditions";

const object = (kind: string, spec: JsonObject, status: JsonObject): ApiObject => ({
  apiVersion: "v1",
  kind,
  spec,
  metadata: { name: "a", generation: 2 },
  status: { observedGeneration: 2, ...status },
});

const endpoint = (isReady: boolean): ApiReader => ({
  get: () => Promise.resolve(undefined),
  list: () =>
    Promise.resolve([{ ...object("", {}, {}), endpoints: [{ conditions: { ready: isReady } }] }]),
});

const available = { conditions: [{ type: "Available", status: "True" }] };
const deployed = { replicas: 2, updatedReplicas: 2, ...available };
const scheduled = { desiredNumberScheduled: 3, updatedNumberScheduled: 3 };

it.each<[string, string, JsonObject, JsonObject, string]>([
  ["a complete Deployment", "Deployment", { replicas: 2 }, deployed, ""],
  [
    "a Deployment with old pods",
    "Deployment",
    { replicas: 2 },
    { ...deployed, replicas: 3 },
    "pods",
  ],
  [
    "a Deployment whose change was not observed",
    "Deployment",
    { replicas: 2 },
    { ...deployed, observedGeneration: 1 },
    "pods",
  ],
  ["a DaemonSet without one node", "DaemonSet", {}, { ...scheduled, numberReady: 2 }, ""],
  ["a DaemonSet without two nodes", "DaemonSet", {}, { ...scheduled, numberReady: 1 }, "pods"],
  ["a StatefulSet", "StatefulSet", { replicas: 1 }, { updatedReplicas: 1, readyReplicas: 1 }, ""],
  ["an incomplete StatefulSet", "StatefulSet", { replicas: 1 }, { updatedReplicas: 1 }, "pods"],
  [
    "a StatefulSet with manual updates",
    "StatefulSet",
    { replicas: 1, updateStrategy: { type: "OnDelete" } },
    {},
    "",
  ],
  ["a Service without a ready pod", "Service", { selector: { app: "a" } }, {}, "pod"],
  ["a Service without a selector", "Service", {}, {}, ""],
  ["another kind", "ConfigMap", {}, {}, ""],
])("knows what %s waits for", async (_, kind, spec, status, expected) => {
  const found = await missing(object(kind, spec, status), endpoint(false));
  expect(found).toMatch(expected === "" ? /^$/ : expected);
});

it.each<[JsonObject, boolean]>([
  [{}, true],
  [{ strategy: { type: "Recreate" } }, true],
  [{ strategy: { rollingUpdate: { maxUnavailable: 1 } } }, false],
  [{ strategy: { rollingUpdate: { maxSurge: 0 } } }, false],
  [{ replicas: 2, strategy: { rollingUpdate: { maxUnavailable: "50%" } } }, true],
])("Helm waits for a Deployment with the spec %j: %s", (spec, expected) => {
  expect(isAwaitedByHelm(object("Deployment", spec, {}))).toBe(expected);
});

describe("pulumi.com/waitFor", () => {
  const hash = "jsonpath={.metadata.annotations['hybrid.cluster/hash']}=1a";
  const annotated = (waitFor: string, status: JsonObject = {}): ApiObject => {
    const found = object("Thing", {}, { phase: "Running", ...available, ...status });
    const annotations = { "pulumi.com/waitFor": waitFor, "hybrid.cluster/hash": "1a" };
    return { ...found, metadata: { ...found.metadata, annotations } };
  };

  it.each([
    ["condition=Available", ""],
    ["condition=Ready", "condition=Ready"],
    [hash, ""],
    ["jsonpath={.status.phase}", ""],
    ["jsonpath={.status.readyReplicas}", "jsonpath={.status.readyReplicas}"],
    [JSON.stringify([hash, "jsonpath={.status.phase}=Failed"]), "jsonpath={.status.phase}=Failed"],
  ])("%s waits for '%s'", async (waitFor, expected) => {
    expect(await missing(annotated(waitFor), endpoint(true))).toBe(expected);
  });

  it("ignores the status of an earlier generation", async () => {
    const waitFor = "jsonpath={.status.phase}=Running";
    const outdated = annotated(waitFor, { observedGeneration: 1 });
    expect(await missing(outdated, endpoint(true))).toBe(waitFor);
  });

  it.each([
    ["cert-manager.io/v1", "condition=Ready"],
    ["postgresql.cnpg.io/v1", ""],
    ["external-secrets.io/v1", ""],
  ])("with an old condition of %s, waits for '%s'", async (apiVersion, expected) => {
    const old = { ...annotated("condition=Ready"), apiVersion };
    const conditions = ownConditions(old, [
      { type: "Ready", isTrue: true, reason: "", message: "" },
    ]);
    const changed = {
      ...old,
      metadata: { ...old.metadata, generation: 3 },
      status: { conditions },
    };
    expect(await missing(changed, endpoint(true))).toBe(expected);
  });

  it("rejects any other expression", async () => {
    await expect(missing(annotated("ready"), endpoint(true))).rejects.toThrow(/got 'ready'/);
  });
});
