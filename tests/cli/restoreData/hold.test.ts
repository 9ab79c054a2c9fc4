import { manifestOf } from "../../../cli/backups/loss/manifest";
import { type Hold, type Recovery, RestoreRecord } from "../../../cli/backups/loss/record";
import { holdBack } from "../../../cli/backups/recovery/hold";
import { planRecovery } from "../../../cli/backups/recovery/plan";
import { qualifiedName, uidOf } from "../../../cli/stack/cluster/objects";
import { extended } from "../../../cli/stack/context";
import { ApiError } from "../../../components/shared/kubernetes/connection";
import { type JsonObject, objectAt, textAt } from "../../../base/json";
import { closeFakes } from "../../support/fakeCluster";
import { BackupCluster } from "../backups/cluster";
import { bucketWith, lossOf, partsOf } from "./fixtures";

afterEach(closeFakes);

const names = ["notes", "wiki"];
const policy = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies/hybrid-restore";
const claimPath = (name: string): string =>
  `/api/v1/namespaces/${name}/persistentvolumeclaims/data`;
const volumePath = (name: string): string => `/api/v1/persistentvolumes/pvc-${name}`;
const podPath = (name: string, pod: string): string => `/api/v1/namespaces/${name}/pods/${pod}`;
const volumeWith = (name: string, volumeHandle: string): JsonObject => ({
  apiVersion: "v1",
  metadata: { name: `pvc-${name}` },
  spec: { csi: { volumeHandle }, claimRef: { namespace: name, name: "data" } },
});
const hold: Hold = { cause: "", fix: "", names: ["wiki"], claims: ["wiki/data"] };

/** A running cluster whose two applications have lost their disks. */
async function start(volumes: readonly JsonObject[] = []) {
  const cluster = await BackupCluster.start({});
  const { api } = cluster;
  cluster.answer = ({ query }) => {
    const inForce = api.objects.get(policy);
    if (query["dryRun"] && inForce) throw new ApiError(403, "Forbidden", JSON.stringify(inForce));
  };
  const metadata = { ownerReferences: [{ kind: "ReplicaSet", controller: true }] };
  const spec = { volumes: [{ persistentVolumeClaim: { claimName: "data" } }] };
  for (const name of names) {
    api.set(`/api/v1/namespaces/${name}`, {});
    api.set(claimPath(name), { apiVersion: "v1", spec: { volumeName: `pvc-${name}` } });
    api.set(volumePath(name), volumeWith(name, "gone"));
    api.set(podPath(name, "placed"), { metadata, spec: { ...spec, nodeName: "home-1" } });
    api.set(podPath(name, "pending"), { metadata, spec });
  }
  const claims = names.map((name) => ({
    ...manifestOf(objectAt(api.objects.get(claimPath(name))), "persistentvolumeclaims"),
    volume: `pvc-${name}`,
    node: "",
    isReplica: false,
  }));
  const none = { stores: [], waiting: [], namespaces: [], databases: [], adopted: [] };
  const recovery: Recovery = {
    id: "1",
    leftOut: [],
    withSurvivors: [],
    optedIn: [],
    isNewCluster: false,
    claims,
    volumes,
    withoutBackup: [],
    ...none,
  };
  const context = extended(cluster.context(), { identity: undefined, archiveKey: undefined });
  return {
    api,
    run: (...holds: Hold[]) => holdBack(context, recovery, () => undefined, holds),
    held: async () => (await RestoreRecord.read(context.cluster))?.held,
    replaced: () =>
      claims
        .filter(({ path, uid }) => uidOf(objectAt(api.objects.get(path))) !== uid)
        .map(({ object }) => qualifiedName(object)),
  };
}

it("leaves the claim and the placed pod of a held application alone, until a run without the hold", async () => {
  const { api, run, held, replaced } = await start();
  const pods = () => ["placed", "pending"].filter((pod) => api.objects.has(podPath("wiki", pod)));
  for (let repeat = 0; repeat < 2; repeat += 1) await run(hold);
  expect([replaced(), pods(), await held()]).toEqual([
    ["notes/data"],
    ["placed"],
    ["wiki", "wiki/data"],
  ]);
  expect(JSON.stringify(api.objects.get(policy))).toContain("wiki/data");

  api.set(podPath("notes", "new"), objectAt(api.objects.get(podPath("wiki", "placed"))));
  await run();
  expect([replaced(), pods(), await held()]).toEqual([["notes/data", "wiki/data"], [], []]);
  expect([api.objects.has(policy), api.objects.has(podPath("notes", "new"))]).toEqual([
    false,
    true,
  ]);
});

it("gives a claim the chosen disk under the name of its former volume", async () => {
  const { api, run, replaced } = await start([volumeWith("wiki", "copy")]);
  await run();
  const handles = names.map((name) =>
    textAt(api.objects.get(volumePath(name)), "spec", "csi", "volumeHandle"),
  );
  expect([handles, replaced()]).toEqual([
    ["", "copy"],
    ["notes/data", "wiki/data"],
  ]);
});

it("plans no backup for a volume or a database whose disk is undecided", async () => {
  const undecidedClaims = ["wiki/data", "databases/postgres-1"];
  const loss = { ...lossOf(/^(?!wiki\/data|databases)/, true), volumes: [] };
  const recovery = await planRecovery(bucketWith(), { ...loss, undecidedClaims });
  expect(recovery.stores.map(({ name }) => name)).toEqual(["vault"]);
  expect(partsOf(recovery)["wiki"]).toBe("bucket app-wiki");
});

it("creates the cluster of PostgreSQL again after the claim that gets a chosen disk", async () => {
  const { storage, ...loss } = lossOf(/^$/, false);
  const database = { metadata: { namespace: "databases", name: "postgres" } };
  const { stores, claims, databases } = await planRecovery(bucketWith(), {
    ...loss,
    storage: { ...storage, databases: [database] },
    volumes: [{ spec: { claimRef: { namespace: "databases", name: "postgres-1" } } }],
    movedClaims: ["databases/postgres-1"],
  });
  expect([stores, claims, databases]).toMatchObject([
    [],
    [{ isReplica: false, volume: "pvc-postgres-1" }],
    [{ isRecreated: true }],
  ]);
});
