import { findClaims, reportKeyOf } from "../../../cli/backups/data/claims/search";
import { writerOf } from "../../../cli/backups/data/claims/claimHolder";
import { inTurns } from "../../../cli/backups/data/claims/holders";
import {
  podProgram,
  podTemplates,
  searchProgram,
} from "../../../platform/backups/components/claims/search";
import {
  backupMark,
  liveDatabasesMark,
  savedDirectoryMark,
  scratchGiB,
} from "../../../platform/backups/model/claimBackups";
import { reportsOf } from "../../../platform/backups/model/reports";
import { type Json, type JsonObject, mergeJson, objectsAt, textAt } from "../../../base/json";
import { outputOf } from "../../../base/processes";
import { tenantBackupClass, tenantLabel } from "../../../config/names/tenantLabel";

const nodeSites = { "vps-0": "vps", "home-1": "home" } as const;
const settings = { skipped: ["monitoring"], defaultSite: "home", nodeSites } as const;
const restricted = { "pod-security.kubernetes.io/enforce": "restricted" };

const namespaces = Object.entries({
  blog: {},
  monitoring: {},
  quiet: { [backupMark]: "false" },
  alice: { ...restricted, [tenantLabel]: "alice" },
}).map(([name, labels]) => ({ metadata: { name, labels } }));

const claim = (namespace: string, name: string, more: JsonObject = {}): Json =>
  mergeJson(
    {
      metadata: { namespace, name, uid: "u" },
      spec: { accessModes: ["ReadWriteOnce"], storageClassName: "proxmox" },
      status: { phase: "Bound", capacity: { storage: "2Gi" } },
    },
    more,
  );

const marked = (value: string, as = "labels") => ({ metadata: { [as]: { [backupMark]: value } } });

const pod = (namespace: string, claimName: string, more: JsonObject = {}): Json =>
  mergeJson(
    {
      metadata: { namespace, name: "pod" },
      spec: {
        nodeName: "home-1",
        containers: [{ name: "main", volumeMounts: [{ name: "v" }] }],
        volumes: [{ name: "v", persistentVolumeClaim: { claimName } }],
      },
      status: { phase: "Running" },
    },
    more,
  );

const env = {
  ...process.env,
  SEARCH: JSON.stringify(settings),
  PODS: JSON.stringify(podTemplates("home")),
};

/** The items of the nightly job, each with its pod. */
async function search(claims: readonly Json[], pods: readonly Json[] = []) {
  const lists = Object.entries({ namespaces, claims, pods }).flatMap(([name, items]) => [
    "--argjson",
    name,
    JSON.stringify([{ items }]),
  ]);
  const program = `${searchProgram} | map(. + {pod: (${podProgram})})`;
  return objectsAt(JSON.parse(await outputOf("jq", ["-n", ...lists, program], { env })) as Json);
}

it("the nightly job and the commands select the same claims, at the same sites", async () => {
  const ofDatabase = { metadata: { labels: { "cnpg.io/cluster": "db" } } };
  const driver = { "volume.kubernetes.io/storage-provisioner": "csi.hetzner.cloud" };
  const onNode = { "volume.kubernetes.io/selected-node": "vps-0" };
  const claims = [
    claim("blog", "plain"),
    claim("blog", "local", { metadata: { annotations: onNode } }),
    claim("blog", "on-vps", { metadata: { annotations: driver } }),
    claim("blog", "out", marked("false")),
    claim("blog", "out-too", marked("False", "annotations")),
    claim("blog", "of-app", marked("application", "annotations")),
    claim("blog", "pending", { status: { phase: "Pending" } }),
    claim("blog", "deleted", { metadata: { deletionTimestamp: "2026-01-01T00:00:00Z" } }),
    claim("blog", "ephemeral", { metadata: { ownerReferences: [{ kind: "Pod" }] } }),
    claim("blog", "shared", { spec: { storageClassName: "shared" } }),
    claim("blog", "shared-in", { ...marked("true"), spec: { storageClassName: "shared" } }),
    claim("monitoring", "metrics"),
    claim("monitoring", "grafana", marked("true", "annotations")),
    claim("quiet", "any"),
    claim("alice", "db-1", ofDatabase),
    claim("alice", "db-2", ofDatabase),
  ];
  const expected = [
    "database.alice.db home",
    "volumes.blog.local vps",
    "volumes.blog.on-vps vps",
    "volumes.blog.plain home",
    "volumes.blog.shared-in home",
    "volumes.monitoring.grafana home",
  ];
  const items = await search(claims);
  expect(items.map((one) => `${textAt(one, "key")} ${textAt(one, "site")}`)).toEqual(expected);
  const found = findClaims({ namespaces, claims: objectsAt(claims), reports: [] }, settings);
  expect(found.map((one) => `${reportKeyOf(one)} ${one.site}`).sort()).toEqual(expected);
});

it("accepts the live files of a database only in a claim with that label", async () => {
  const labels = { [liveDatabasesMark]: "true" };
  const items = await search([claim("alice", "a", { metadata: { labels } }), claim("alice", "b")]);
  const accepts = items.map((item) =>
    objectsAt(objectsAt(item, "pod", "spec", "containers")[0], "env").some(
      ({ name }) => name === "ACCEPTS_LIVE",
    ),
  );
  expect(accepts).toEqual([true, false]);
});

it("takes the smallest claim first", async () => {
  const sizes = ["1Ti", "500Mi", "20Gi", "3Gi"];
  const claims = sizes.map((storage) =>
    claim("blog", storage, { status: { capacity: { storage } } }),
  );
  expect((await search(claims)).map(({ size }) => size)).toEqual(["500Mi", "3Gi", "20Gi", "1Ti"]);
});

it("runs as the user of a tenant's container, on its node, and records the claim", async () => {
  const linux = { uid: 1_234, gid: 5, supplementalGroups: [5, 2_000] };
  const writer = pod("alice", "files", {
    spec: { securityContext: { fsGroup: 2_000 } },
    status: { containerStatuses: [{ name: "main", user: { linux } }] },
  });
  const reader = pod("alice", "files", {
    spec: {
      securityContext: { runAsUser: 7 },
      containers: [{ name: "main", volumeMounts: [{ name: "v", readOnly: true }] }],
    },
  });
  const [item] = await search([claim("alice", "files")], [reader, writer]);
  expect(item?.["pod"]).toMatchObject({
    spec: {
      priorityClassName: tenantBackupClass,
      securityContext: { runAsUser: 1_234, runAsGroup: 5, supplementalGroups: [5, 2_000] },
    },
  });
  const text = JSON.stringify(item?.["pod"]);
  expect(text).toContain('"values":["home-1"]');
  expect(text).not.toContain('"fsGroup"');
  const tags =
    "uid=u,size=2Gi,class=proxmox,mode=ReadWriteOnce,user=1234,group=5,fsGroup=2000,groups=5:2000";
  expect(text).toContain(`"${tags}"`);
  expect(writerOf(tags.split(","), true, false).securityContext).toMatchObject({
    runAsUser: 1_234,
    runAsGroup: 5,
    supplementalGroups: [5, 2_000],
    fsGroup: 2_000,
  });
});

it("keeps the copies of a tenant's SQLite within its quota, and gives other claims more room", async () => {
  const items = await search([claim("alice", "files"), claim("blog", "files")]);
  const rooms = items.map((item) => {
    const [step] = objectsAt(item, "pod", "spec", "initContainers");
    const roomGiB = Number(textAt(objectsAt(step, "env")[0], "value")) / 2 ** 30;
    return [roomGiB, textAt(step, "resources", "limits", "ephemeral-storage")];
  });
  expect(rooms).toEqual([
    [1, `${scratchGiB}Gi`],
    [32, "34Gi"],
  ]);
});

it("runs as root where Pod Security allows it, and on any node after the pod has ended", async () => {
  const ended = pod("blog", "data", { status: { phase: "Succeeded" } });
  const [item] = await search([claim("blog", "data")], [ended]);
  expect(item?.["pod"]).toMatchObject({ spec: { securityContext: { runAsUser: 0 } } });
  expect(item?.["pod"]).not.toHaveProperty("spec.affinity");
});

it.each<readonly [JsonObject, string]>([
  [{ volumeMode: "Block" }, "a block device"],
  [{ accessModes: ["ReadWriteOncePod"] }, "no second pod"],
])("reports a claim with %j", async (spec, problem) => {
  const [item] = await search([claim("blog", "data", { spec })], [pod("blog", "data")]);
  expect(item?.["problem"]).toContain(problem);
});

it("restores as no root in a restricted namespace, whatever the tags state", () => {
  expect(writerOf(["user=0"], false, false).isRoot).toBe(true);
  expect(writerOf(["user=0", "groups=x:-1"], true, false)).toMatchObject({
    isRoot: false,
    securityContext: { runAsUser: 65_534, supplementalGroups: [] },
  });
});

it("still lists a deleted claim that has backups, and ignores a corrupted report", () => {
  const report = { kind: "volumes", namespace: "blog", name: "old", lastSuccess: "2026-01-01" };
  const reports = reportsOf({ data: { a: JSON.stringify(report), b: "{" } });
  expect(findClaims({ namespaces, claims: [], reports }, settings)).toMatchObject([
    { name: "old", isBackedUp: false },
  ]);
});

it("runs one Job of a namespace at a time, also after one has failed", async () => {
  const events: string[] = [];
  const holders = ["a1", "a2", "b1"].map((name) => ({
    owner: name.charAt(0),
    kind: "volumes" as const,
    list: () => Promise.resolve([]),
    backUp: async () => {
      events.push(`start ${name}`);
      await new Promise(setImmediate);
      events.push(`end ${name}`);
      throw new Error(name);
    },
  }));
  await Promise.allSettled(inTurns(holders).map(({ backUp }) => backUp(() => undefined)));
  expect(events.indexOf("start b1")).toBeLessThan(events.indexOf("end a1"));
  expect(events.filter((one) => !one.endsWith("b1"))).toEqual([
    "start a1",
    "end a1",
    "start a2",
    "end a2",
  ]);
});

it("reads a share on a machine as root, and only the marked directory", async () => {
  const share = (name: string, directory?: string): Json =>
    claim("blog", name, {
      metadata: {
        annotations: {
          [backupMark]: "true",
          ...(directory && { [savedDirectoryMark]: directory }),
        },
      },
      spec: { accessModes: ["ReadWriteMany"], storageClassName: "shared" },
    });
  const items = await search([share("a-nfs"), share("b-whole", "."), share("c-part", "photos")]);
  const subPathOf = ({ pod: one }: JsonObject, key = "containers"): string =>
    textAt(objectsAt(objectsAt(one, "spec", key)[0], "volumeMounts")[1], "subPath");
  expect(items.map((one) => subPathOf(one, "initContainers"))).toEqual(["", "", "photos"]);
  expect(items.map((one) => [one["user"], subPathOf(one)])).toEqual([
    [undefined, ""],
    [0, ""],
    [0, "photos"],
  ]);
});
