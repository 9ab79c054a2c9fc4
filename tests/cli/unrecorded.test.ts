import type { PlannedResource } from "../../cli/deploy/guard/plan";
import {
  compareWithCluster,
  deletePendingRevisions,
  revisionNotes,
} from "../../cli/deploy/up/unrecorded";
import { withRepeatedUpdates } from "../../cli/stack/state/stateEdits";
import type { Call } from "../../components/shared/kubernetes/connection";
import type { Json, JsonObject } from "../../base/json";
import type { StateResource } from "../../base/pulumi/state";
import { resourceType } from "../../base/pulumi/resourceTypes";

/* `make drill NAME=cancelled-runs` runs the whole command. */

const at = (minute: number): string => `2026-01-01T00:0${minute}:00Z`;

const claim = (minute: number, metadata: JsonObject = {}, entry: JsonObject = {}): JsonObject => ({
  apiVersion: "v1",
  kind: "PersistentVolumeClaim",
  __fieldManager: "hybrid",
  metadata: {
    name: "data",
    namespace: "wiki",
    uid: "1",
    creationTimestamp: at(1),
    managedFields: [{ manager: "hybrid", operation: "Apply", time: at(minute), ...entry }],
    ...metadata,
  },
});
const recorded = (outputs: JsonObject): StateResource => ({
  urn: "data",
  type: "kubernetes:core/v1:PersistentVolumeClaim",
  outputs,
});

const revision = (
  name: string,
  version: number,
  status: string,
  manager = "pulumi-kubernetes",
): JsonObject => ({
  metadata: {
    name: `sh.helm.release.v1.${name}.v${version}`,
    namespace: "dns",
    labels: { owner: "helm", name, version: String(version), status },
    managedFields: [{ manager, operation: "Update" }],
  },
});

function clusterWith(claims: readonly Json[], secrets: readonly Json[] = []) {
  const resources = [
    { kind: "PersistentVolumeClaim", name: "persistentvolumeclaims/status" },
    { kind: "PersistentVolumeClaim", name: "persistentvolumeclaims" },
    { kind: "Secret", name: "secrets" },
  ];
  const responses: JsonObject = {
    "/api/v1": { resources },
    "/api/v1/persistentvolumeclaims": { items: claims },
    "/api/v1/secrets": { items: secrets },
  };
  return { ask: jest.fn(({ path }: Call) => Promise.resolve(responses[path] ?? null)) };
}

const again = { uid: "2", creationTimestamp: at(3) };

it.each<[string, readonly JsonObject[], boolean]>([
  ["the recorded apply", [claim(2)], false],
  ["a later apply", [claim(3)], true],
  ["an earlier apply, after a restore of etcd", [claim(1)], true],
  ["an apply of another manager", [claim(3, {}, { manager: "kubectl" })], false],
  ["a patch by a command", [claim(3, {}, { operation: "Update" })], false],
  ["an object that a restore has created again", [claim(3, again)], false],
  ["a later apply of such an object", [claim(4, again)], true],
  ["a deleted claim", [], false],
])("repeats an update for %s", async (_, live, isChanged) => {
  const { changed, deleted } = await compareWithCluster(clusterWith(live), [recorded(claim(2))]);
  expect([changed.length > 0, deleted]).toEqual([isChanged, []]);
});

it("accepts the apply of another resource with the same object, and lists each kind once", async () => {
  const cluster = clusterWith([claim(3)]);
  const { changed } = await compareWithCluster(cluster, [recorded(claim(2)), recorded(claim(3))]);
  expect([changed, cluster.ask.mock.calls.length]).toEqual([[], 3]);
});

it("remembers an update that an earlier run has found, and not deployed", async () => {
  const state = { deployment: { resources: [recorded(claim(2))] } };
  const { resources } = withRepeatedUpdates(state, ["data"]).deployment;
  expect((await compareWithCluster(clusterWith([claim(2)]), resources)).changed).toEqual(resources);
});

it("forgets that update once its workload or its release is gone", async () => {
  const workload = {
    ...recorded({ ...claim(2), apiVersion: "apps/v1", kind: "Deployment" }),
    type: "kubernetes:apps/v1:Deployment",
  };
  const outputs = { name: "gone", namespace: "dns", status: { revision: 9 } };
  const release = { urn: "gone", type: resourceType.release, outputs };
  const state = { deployment: { resources: [workload, release] } };
  const { resources } = withRepeatedUpdates(state, ["data", "gone"]).deployment;
  const { changed, deleted } = await compareWithCluster(clusterWith([]), resources);
  expect([changed, deleted]).toMatchObject([[], [workload]]);
});

it.each(["Helm", "helm-controller"])(
  "keeps a revision that %s may still be writing",
  async (by) => {
    const cluster = clusterWith([], [revision("own", 10, "pending-rollback", by)]);
    expect((await compareWithCluster(cluster, [])).pendingRevisions).toEqual([]);
  },
);

it("finds a killed upgrade, and deletes only the pending revisions of planned releases", async () => {
  const cluster = clusterWith(
    [],
    [
      revision("killed", 9, "deployed"),
      revision("killed", 10, "pending-upgrade"),
      revision("same", 8, "superseded"),
      revision("same", 9, "deployed"),
      revision("of-another-project", 1, "pending-install"),
    ],
  );
  const releases = ["killed", "same"].map((name) => ({
    urn: name,
    type: resourceType.release,
    outputs: { name, namespace: "dns", status: { revision: 9 } },
  }));
  const { changed, pendingRevisions } = await compareWithCluster(cluster, releases);
  expect(changed.map(({ urn }) => urn)).toEqual(["killed"]);
  const resources = changed.map(
    ({ type, outputs }) =>
      ({ type, action: "update", after: { inputs: outputs } }) as PlannedResource,
  );
  expect(revisionNotes(pendingRevisions, { resources })).toEqual([
    expect.stringMatching(/dns\/killed: revision 10 is pending-upgrade.* deletes /),
  ]);
  cluster.ask.mockClear();
  await deletePendingRevisions(cluster, pendingRevisions, { resources });
  expect(
    cluster.ask.mock.calls.map(([{ method, query }]) => [method, query?.["fieldSelector"]]),
  ).toEqual([["DELETE", "metadata.name=sh.helm.release.v1.killed.v10"]]);
});
