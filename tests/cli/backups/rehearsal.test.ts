import { mkdirSync, writeFileSync } from "node:fs";
import type { Backup, Holder, TestNeeds } from "../../../cli/backups/data/holder";
import { scratchNeeds, withScratchVolume } from "../../../cli/backups/data/scratchVolume";
import { scratchClaim, testRecordName } from "../../../cli/backups/data/testRecord";
import { formatSheet, parseSheet, sheetFile } from "../../../cli/backups/sheet/sheet";
import * as planner from "../../../cli/commands/backup/rehearsal/plan";
import { rehearse } from "../../../cli/commands/backup/rehearsal/rehearse";
import { statusThrough } from "../../../cli/health/status/clusterStatus";
import { exitCodeOfReport } from "../../../cli/health/status/report";
import { statusScreen } from "../../../cli/health/status/screen";
import { Application } from "../../../cli/stack/cluster/application";
import { extended, type StackContext } from "../../../cli/stack/context";
import { backupNamespace } from "../../../config/model/backups/volumeServers";
import { type Json, objectAt, textAt } from "../../../base/json";
import { topologyOf } from "../../../config/model/nodes/topology";
import { closeFakes } from "../../support/fakeCluster";
import { recordedFile, recordedText, releasesWith } from "../../support/recordedState";
import { fakeMachine } from "../../support/runHybrid";
import { ago, conditions, StatusCluster } from "../../support/statusCluster";
import { bucketWith, morning, night, ofVolumes, settingsWith } from "../restoreData/fixtures";
import { backupAt, BackupCluster, bucket, holder, scriptOf, stackWith, wiki } from "./cluster";

jest.mock("../../../cli/commands/backup/rehearsal/plan", () => ({
  __esModule: true,
  ...jest.requireActual<object>("../../../cli/commands/backup/rehearsal/plan"),
}));

afterEach(closeFakes);

const { asPlanned, planTotalLoss, untestedParts } = planner;
type TestPlan = planner.TestPlan;

const sections = { backup: bucket, apps: [wiki] };
const gib = 2 ** 30;
const log = (): void => undefined;
const list = () => Promise.resolve([backupAt("a1", "01T03:13")]);
const passes = () => jest.fn((_backup: Backup) => Promise.resolve());
const claims = "/api/v1/namespaces/vault/persistentvolumeclaims";

const withState = {
  state: {
    decrypted: () => Promise.resolve({ deployment: { resources: [{ urn: "", type: "" }] } }),
  },
  prepare: () => Promise.resolve(),
} as unknown as Partial<StackContext>;

/** Its node has 1 GiB of memory, and 3 of 10 GiB free on `local-path`. */
async function start() {
  const cluster = await BackupCluster.start(sections);
  const node = `/api/v1/nodes/${topologyOf(cluster.settings).quorum[0]?.name ?? ""}`;
  cluster.api.set(node, conditions("Ready", "True"), {
    status: { allocatable: { memory: "1Gi" } },
  });
  const pvcRef = { namespace: "vault", name: "data-openbao-0" };
  cluster.api.set(`${claims}/${pvcRef.name}`, { spec: { storageClassName: "local-path" } });
  const created: Json[] = [];
  cluster.answer = ({ method, path, body }) => {
    if (method === "POST" && !/leases|configmaps/.test(path)) created.push(body ?? null);
    const volume = [{ pvcRef, usedBytes: 7 * gib, availableBytes: 3 * gib }];
    return path.endsWith("/summary") ? { pods: [{ volume }] } : undefined;
  };
  const run = async (
    holders: readonly Holder[],
    names: string[] = [],
    parts: Partial<StackContext> = {},
  ) => {
    const machine = fakeMachine({ programs: { rclone: "real" } });
    const context = extended(cluster.context(machine), parts) as StackContext;
    const code = await rehearse(
      context,
      { holders, failures: [], gaps: [] },
      { names, hasCluster: true },
    );
    return [code, machine.printed.output] as const;
  };
  const recorded = (owner: string) =>
    textAt(
      cluster.api.objects.get(`/api/v1/namespaces/${backupNamespace}/configmaps/${testRecordName}`),
      "data",
      owner,
    ).split(" ")[0];
  return { cluster, created, run, recorded };
}

describe("the plan of a test", () => {
  const settings = settingsWith([wiki, { ...wiki, name: "blog" }]);

  it("selects the backup of a restore, and fails only for a named owner that is unreadable", async () => {
    const context = bucketWith({ settings, unreadable: /blog/ });
    const plan = await planTotalLoss(context, [], ["wiki"]);
    const planned = asPlanned(plan, holder("wiki", "volumes", { list }), ["wiki"]);
    expect(await planned.list(log)).toMatchObject([{ id: ofVolumes()["id"] }]);
    const unknown = asPlanned(plan, holder("git", "volumes", { list, name: "data" }), ["git"]);
    await expect(unknown.list(log)).rejects.toThrow("a restore would not use");
    await expect(planTotalLoss(context, [], [])).rejects.toThrow("restic cannot read it");
  });

  it.each<[string, readonly string[], boolean, readonly RegExp[]]>([
    ["all", ["wiki", "shares"], false, []],
    [
      "an incomplete backup",
      ["wiki", "shares"],
      true,
      [/^volumes of wiki: its newest backup lacks/],
    ],
    ["no share", ["wiki"], false, [/need 'hybrid backup --test shares'$/]],
    ["no volume", ["shares"], false, [/^volumes of wiki: is not found/]],
  ])("names what a test of %s does not prove", (_, owners, isIncomplete, lines) => {
    const backup = { id: "1", time: night, isIncomplete };
    const parts = [{ kind: "volumes", time: night, backup }] as const;
    const own = { name: "wiki", parts, stores: [], isMatched: false, jobs: [] };
    const plan = { stores: [], waiting: [{ ...own, exportsOf: ["shares"] }], objects: undefined };
    const holders = owners.map((owner) => holder(owner, "volumes"));
    expect(untestedParts(plan, holders, [])).toEqual(
      lines.map((line) => ({ owner: "wiki", line: expect.stringMatching(line) as string })),
    );
    expect(untestedParts(plan, holders, ["blog"])).toEqual([]);
  });

  const [files, end] = [
    { id: "1", time: night },
    { id: "2", time: morning },
  ];
  const planWith = (store: Partial<TestPlan["stores"][number]>): TestPlan => {
    const parts = [{ kind: "database", time: night, backup: files }] as const;
    const waiting = [{ name: "wiki", parts, stores: ["postgres"], isMatched: true, jobs: [] }];
    const stores = [{ name: "postgres", title: "", job: "", ...store }];
    return { stores, waiting, objects: undefined };
  };
  const database = (owner: string, test = passes()): Holder =>
    holder(owner, "database", { list, test, isContinuous: true, sharedAs: "PostgreSQL postgres" });

  it.each([{ backup: end }, { backup: files, end }])(
    "recovers the time of the files for their owner, and the end for all: %#",
    async (store) => {
      const [{ run }, test] = [await start(), passes()];
      jest.spyOn(planner, "planTotalLoss").mockResolvedValueOnce(planWith(store));
      await run([database("wiki", test), database("new", test)], [], withState);
      expect(test.mock.calls).toMatchObject([
        [{ time: night }, expect.anything(), ["wiki"]],
        [{ time: morning }, expect.anything(), ["wiki", "new"]],
      ]);
    },
  );

  it("keeps a recorded failure until a test with a plan has passed", async () => {
    const { run, recorded } = await start();
    const plans = jest.spyOn(planner, "planTotalLoss");
    const outcomes: unknown[] = [];
    for (const store of [{ backup: { ...end, gap: "a gap" } }, undefined, { backup: end }]) {
      if (store) plans.mockResolvedValueOnce(planWith(store));
      await run([database("wiki")], [], store && withState);
      outcomes.push(recorded("wiki"));
    }
    expect(outcomes).toEqual(["failed", "failed", "passed"]);
  });

  it("records no failure for the others if one damaged backup fails the plan", async () => {
    const { run, recorded } = await start();
    const plans = jest.spyOn(planner, "planTotalLoss");
    const damage = () => Promise.reject(new Error("is damaged"));
    const blog = holder("blog", "volumes", { list, test: passes() });
    const outcomes: unknown[] = [];
    for (const test of [damage, passes()]) {
      plans.mockImplementationOnce(damage);
      const [code] = await run([holder("wiki", "volumes", { list, test }), blog], [], withState);
      outcomes.push([code, recorded("wiki"), recorded("blog")]);
    }
    expect(outcomes).toEqual([
      [1, "failed", "partial"],
      [1, "failed", "failed"],
    ]);
  });

  it("advises a backup of all files that precede a gap", async () => {
    const parts = [{ kind: "database", time: night, backup: { ...files, gap: "a gap" } }] as const;
    const plan = planWith({ backup: end });
    const waiting = plan.waiting.map((one) => ({ ...one, parts, exportsOf: ["shares"] }));
    const planned = asPlanned({ ...plan, waiting }, database("new"), ["new", "wiki"]);
    await expect(planned.list(log)).rejects.toThrow(/Fix: hybrid backup new wiki shares$/);
  });

  it("plans the time of the files beside an application with the name of the instance", async () => {
    const apps = [
      { ...wiki, database: { site: "home" } },
      { ...wiki, name: "wiki-db" },
    ];
    const plan = await planTotalLoss(bucketWith({ settings: settingsWith(apps) }), [], ["wiki"]);
    expect(plan.stores.find(({ name }) => name === "wiki-db")?.until).toBe(night);
  });

  it("fails for a gap, also after the time of the files", async () => {
    const broken = { ...end, gap: "a segment is missing" };
    for (const store of [{ backup: broken }, { backup: files, end: broken }])
      await expect(
        asPlanned(planWith(store), database("wiki"), ["wiki"]).list(log),
      ).rejects.toThrow(broken.gap);
  });
});

describe("hybrid backup --test", () => {
  it.each<[Partial<TestNeeds>, number, string]>([
    [{}, 0, "1 of 1 verified"],
    [{ memoryMiB: 1_025 }, 1, "needs 1025 MiB of memory, which no node has free"],
    [{ sizeBytes: 2.5 * gib }, 1, "needs 2.5 GiB on local-path, got 2.0 GiB"],
    [{ storageClass: "other" }, 0, "needs 1.0 GiB on other; the free room is unknown"],
  ])("checks the room for %j first", async (more, code, text) => {
    const [{ run }, test] = [await start(), passes()];
    const testNeeds = () =>
      Promise.resolve({ memoryMiB: 512, storageClass: "local-path", sizeBytes: gib, ...more });
    const [seen, output] = await run([holder("wiki", "volumes", { list, test, testNeeds })]);
    expect([seen, output]).toEqual([code, expect.stringContaining(text)]);
    expect([test.mock.calls.length, output.includes("room is unknown")]).toEqual([
      1 - code,
      "storageClass" in more,
    ]);
  });

  it.each<[Partial<TestNeeds>, string]>([
    [{}, "restored"],
    [{ sizeBytes: 600 * gib }, "read"],
    [{ storageClass: "other" }, "read"],
  ])("copies a share only if it is known to fit: %j is %s", async (more, way) => {
    const [{ run }, test, read] = [await start(), passes(), jest.fn(() => Promise.resolve())];
    const testNeeds = () =>
      Promise.resolve({ memoryMiB: 0, storageClass: "local-path", sizeBytes: gib, read, ...more });
    const holders = [holder("wiki", "volumes", { list, test, testNeeds })];
    expect(await run(holders)).toEqual([0, expect.stringContaining(`${way} and verified`)]);
    expect(way === "read" ? test : read).not.toHaveBeenCalled();
    read.mockRejectedValue(new Error("damaged"));
    expect((await run(holders))[0]).toBe(way === "read" ? 1 : 0);
  });

  it("gives no scratch volume the class of the NFS export", async () => {
    const { cluster, created } = await start();
    cluster.api.set(`${claims}/share`, { spec: { storageClassName: "shared" } });
    const request = { like: "share", sizeBytes: 2 * gib, homeClass: "proxmox" };
    await withScratchVolume(new Application(cluster.context(), "vault", log), request, list);
    expect(created).toMatchObject([
      { spec: { storageClassName: "proxmox", resources: { requests: { storage: "5Gi" } } } },
    ]);
  });

  it("needs the room of the files if a directory holds more than its size", async () => {
    const { cluster } = await start();
    cluster.api.set(`${claims}/data-openbao-0`, {
      spec: { resources: { requests: { storage: "1Gi" } } },
    });
    const request = { like: "data-openbao-0", sizeBytes: 400 * gib };
    const needs = await scratchNeeds(new Application(cluster.context(), "vault", log), request);
    expect(needs.sizeBytes).toBe(request.sizeBytes);
  });

  const vault = holder("vault", "snapshot", { list });

  it("denies the egress of a scratch Vault first, and deletes it after a failure", async () => {
    const { cluster, created, run } = await start();
    cluster.run = (pod) => (scriptOf(pod).includes("rclone") ? "" : new Error("invalid key"));
    expect(await run([vault])).toEqual([1, expect.stringContaining("invalid key")]);
    const [, policy, , job] = created;
    const pod = objectAt(job, "spec", "template");
    expect(policy).toMatchObject({ metadata: { ownerReferences: [{ name: scratchClaim }] } });
    expect(objectAt(policy, "spec")).toEqual({
      endpointSelector: { matchLabels: objectAt(pod, "metadata", "labels") },
      egressDeny: [{ toEntities: ["all"] }],
    });
    expect(JSON.stringify(pod)).not.toMatch(
      /retry_join|service_registration|-active|serviceAccountName|vault-client|data-openbao|RCLONE/,
    );
    // Kubernetes deletes the policy with its owner.
    expect(
      [...cluster.api.objects.keys()].filter((path) => /\/vault\/(?!cilium)/.test(path)),
    ).toEqual([`${claims}/data-openbao-0`]);
  });

  it("names a Vault that needs key holders, and creates nothing", async () => {
    const { created, run } = await start();
    const settings = stackWith({ ...sections, vault: { unseal: { by: "shamir" } } });
    const [, output] = await run([vault], [], { settings });
    expect([output, created]).toEqual([
      expect.stringMatching(/Not tested[^]*unseal by shamir/),
      [],
    ]);
  });

  it.each([
    [{}, 0, "state: decrypted and authenticated with keys/main.sheet.txt"],
    [{ passphrase: "mistyped" }, 1, "incorrect passphrase"],
    [{ identity: "mistyped" }, 1, "expected an age identity"],
  ])("tests the stored sheet with %j", async (change, code, text) => {
    const { cluster, run } = await start();
    const [release = ""] = releasesWith("sheet.txt");
    const sheet = {
      ...parseSheet(recordedText(release, "sheet.txt")),
      bucket: undefined,
      remote: recordedFile(release, "backups"),
    };
    mkdirSync(`${cluster.directory}/keys`, { recursive: true });
    writeFileSync(sheetFile(cluster.directory, "main"), formatSheet({ ...sheet, ...change }));
    const result = await run([holder("state", "snapshot")]);
    expect(result).toEqual([code, expect.stringContaining(text)]);
    expect(result[1]).not.toContain("mistyped");
    const resources = [{ type: "pulumi:pulumi:Stack", modified: "2999-01-01T00:00:00Z" }];
    const state = { decrypted: () => Promise.resolve({ deployment: { resources } }) };
    const [, output] = await run([holder("state", "snapshot")], [], {
      state,
    } as unknown as StackContext);
    expect(output.includes("the state has had a later one")).toBe(code === 0);
  });

  it.each([
    ["has vanished", 1, 1, 1],
    ["is the tested one", 0, 0, 0],
    ["has failed", 1, 0, 0],
  ])("compares with the last scheduled backup, which %s", async (_, began, succeeded, code) => {
    const [{ cluster, run }, [backup]] = [await start(), await list()];
    const after = (days: number): string =>
      new Date(Date.parse(backup?.time ?? "") + days * 86_400_000).toISOString();
    const cronJob = "/apis/batch/v1/namespaces/wiki/cronjobs/backup";
    cluster.api.set(cronJob, {
      status: { lastScheduleTime: after(began), lastSuccessfulTime: after(succeeded) },
    });
    expect((await run([holder("wiki", "volumes", { list, cronJob, test: passes() })]))[0]).toBe(
      code,
    );
  });

  it("names an archive that it cannot compare with its instance", async () => {
    const [{ run }, compareEnd] = [await start(), () => Promise.resolve("no pod")];
    const [, output] = await run([
      holder("wiki", "database", { list, compareEnd, test: passes() }),
    ]);
    expect(output).toMatch(/Not tested.*the end of its backups: no pod/s);
  });

  it("does not pass over a printed sheet that it cannot compare", async () => {
    const { cluster, run } = await start();
    mkdirSync(`${cluster.directory}/keys/main.sheet-digest`, { recursive: true });
    writeFileSync(`${cluster.directory}/keys/age-identity.txt`, "");
    const [, output] = await run([holder("state", "snapshot")]);
    expect(output).toMatch(/the printed sheet: .*EISDIR/);
  });

  it("ends with the name that has no tested part", async () => {
    const { run } = await start();
    expect(await run([holder("etcd", "snapshot")], ["etcd"])).toEqual([
      1,
      expect.stringContaining("0 of 0 verified; not verified: etcd"),
    ]);
  });

  it("refuses to start beside another test", async () => {
    const { cluster } = await start();
    let renewals = 0;
    cluster.answer = ({ path }) =>
      path.endsWith("/leases/hybrid-backup-test")
        ? { spec: { holderIdentity: "desk 7 a", renewTime: String(renewals++) } }
        : undefined;
    const { code, stderr } = await cluster.hybrid("backup --test wiki");
    expect([code, stderr, cluster.api.changes]).toEqual([
      1,
      expect.stringContaining("tests its backups, on desk"),
      [],
    ]);
  });

  it("keeps the failure of another owner in the record until a test of all", async () => {
    const { run, recorded } = await start();
    const good = holder("wiki", "volumes", { list, test: passes() });
    await run([holder("blog", "volumes", { test: passes() })], ["blog"]);
    await run([good], ["wiki"]);
    expect(["blog", "wiki", "_all"].map(recorded)).toEqual(["failed", "partial", ""]);
    await run([good, holder("blog", "volumes")]);
    expect(recorded("blog")).toBe("failed");
    await run([good]);
    expect(["blog", "_all"].map(recorded)).toEqual(["", expect.stringMatching(/Z$/)]);
  });
});

describe("the note of hybrid status", () => {
  const [old, recent] = [ago(40 * 86_400), ago(3 * 86_400)];

  it.each<[Record<string, string>, string]>([
    [{}, "their restore was never tested in this cluster"],
    [{ _all: old, wiki: `passed ${recent}` }, "their test passed 40 days ago"],
    [{ _all: old, wiki: `failed ${recent}` }, "their test failed 3 days ago for wiki"],
    [{ _all: old, wiki: `partial ${recent}` }, "their test 3 days ago skipped parts of wiki"],
    [{ wiki: `passed ${recent}` }, "their test 3 days ago covered only wiki"],
  ])("states the record %#, and keeps the exit code", async (data, text) => {
    const settings = stackWith(sections);
    const api = new StatusCluster(settings);
    api.set("backupReports", `${backupNamespace}/${testRecordName}`, { data });
    const { report } = await statusThrough(api, { stack: "main", settings });
    expect([statusScreen(report), exitCodeOfReport(report)]).toEqual([
      expect.stringContaining(`backups: ${text}\n`),
      0,
    ]);
    expect(statusScreen(report, true)).not.toContain(text);
  });

  it.each([
    ["databases", "databases/wiki-db-test", recent, true],
    ["claims", `wiki/${scratchClaim}`, recent, true],
    ["claims", `wiki/${scratchClaim}`, ago(3_600), false],
    ["databases", "databases/wiki-test-db", recent, false],
  ] as const)("names what a killed test has left: %s %s %#", async (kind, name, time, isNamed) => {
    const settings = stackWith(sections);
    const api = new StatusCluster(settings);
    api.set(kind, name, { metadata: { creationTimestamp: time } });
    const { report } = await statusThrough(api, { stack: "main", settings });
    expect(statusScreen(report).includes(`has left its copy ${name}`)).toBe(isNamed);
  });
});
