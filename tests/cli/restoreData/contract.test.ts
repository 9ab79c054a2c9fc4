import type { RestoreJournal } from "../../../cli/backups/loss/journal";
import type { DataContext, Loss } from "../../../cli/backups/loss/loss";
import type { LostPart, Recovery } from "../../../cli/backups/loss/record";
import type { RestoreRun } from "../../../cli/commands/restore/context";
import { createClaim } from "../../../cli/backups/recovery/claims";
import { planRecovery } from "../../../cli/backups/recovery/plan";
import { withUnfinished } from "../../../cli/commands/restore/data/secondLoss";
import { keepOptIns } from "../../../cli/backups/recovery/sharedExport";
import { recoveryText } from "../../../cli/backups/recovery/text";
import { askAboutExport, refuseIdleExport } from "../../../cli/commands/restore/lostExport";
import { checkSkipped } from "../../../cli/commands/restore/skipped";
import { backupMark } from "../../../platform/backups/model/claimBackups";
import { type JsonObject, textAt } from "../../../base/json";
import { sharedClaimName } from "../../../config/model/storage/sharedVolume";
import { fakeContext } from "../../support/runHybrid";
import {
  bucketWith,
  claim,
  everything,
  lossOf,
  morning,
  night,
  ofApp,
  ofBucket,
  ofVolumes,
  partsOf,
  settingsWith,
  snapshot,
  wiki,
} from "./fixtures";

const dayBefore = "2026-11-20T03:13:00.000Z";
const idOf = (one: JsonObject): string => textAt(one, "id");
const partsIn = ({ waiting }: Recovery, name: string): readonly LostPart[] =>
  waiting.find((one) => one.name === name)?.parts ?? [];
const ofWiki = (...all: readonly JsonObject[]) => ({ "_repositories/wiki": all });

function withClaims(loss: Loss, more: readonly JsonObject[], lost: readonly string[] = []): Loss {
  const storage = { ...loss.storage, claims: [...loss.storage.claims, ...more] };
  return { ...loss, storage, lostClaims: [...loss.lostClaims, ...lost] };
}

describe("the backup of each part", () => {
  it("is the last regular one, and the others of an application are nearest to it", async () => {
    const large = ofVolumes(night, { summary: { total_bytes_processed: 300e9 } });
    const near = ofBucket("app-wiki", "2026-11-21T03:40:00.000Z");
    const repositories = {
      ...ofWiki(ofVolumes(dayBefore), large, snapshot("before-restore", "/volumes", morning)),
      "_repositories/wiki.buckets": [
        ofBucket("app-wiki", dayBefore),
        near,
        ofBucket("app-wiki", morning),
      ],
    };
    const recovery = await planRecovery(bucketWith({ repositories }), everything);
    expect(partsIn(recovery, "wiki")).toMatchObject([
      { kind: "volumes", claims: ["data"], backup: { id: idOf(large), time: night } },
      { kind: "bucket", name: "app-wiki", backup: { id: idOf(near) } },
    ]);
    const text = recoveryText(recovery);
    expect(text).toMatch(
      new RegExp(`wiki +volumes +2026-11-21 03:13 UTC .* ${idOf(large).slice(0, 8)} +279.4 GiB\n`),
    );
    expect(text).toContain(
      "279.4 GiB take about 7 h at 100 Mbit/s, besides the data without a size.",
    );
  });

  it("follows --at by the time of the snapshot, and never starts an application empty for it", async () => {
    const bucket = bucketWith({ repositories: ofWiki(ofVolumes(dayBefore), ofVolumes(night)) });
    const until = (at: string) => planRecovery(bucket, { ...lossOf(/^wiki/, false), at });
    expect(partsIn(await until("2026-11-21T00:00:00Z"), "wiki")[0]?.time).toBe(dayBefore);
    await expect(until("2026-11-01T00:00:00Z")).rejects.toThrow(
      /^volumes of wiki: has only backups after 2026-11-01 00:00 UTC. Fix: .* add --skip wiki$/,
    );
  });

  it("is one for each bucket of a tenant, without those that its last backup lacks", async () => {
    const buckets = [
      ofBucket("alice.gone", dayBefore),
      ofBucket("alice.a"),
      ofBucket("alice.b", morning),
    ];
    const repositories = { "_repositories/tenant-alice.buckets": buckets };
    const settings = settingsWith([wiki], { selfService: {} });
    const recovery = await planRecovery(
      bucketWith({ repositories, settings }),
      lossOf(/^seaweedfs/, false),
    );
    expect(partsIn(recovery, "tenant-alice").map(({ name, backup }) => [name, backup?.id])).toEqual(
      [
        ["alice.a", idOf(ofBucket("alice.a"))],
        ["alice.b", idOf(ofBucket("alice.b", morning))],
      ],
    );
    expect(recovery.leftOut).toEqual([
      "bucket alice.gone of tenant-alice: is not in the backup of 2026-11-21 09:00 UTC",
    ]);
  });

  it("is one for each bucket that a run of several days names", async () => {
    const tags = ["present:alice.a", "present:alice.b", "present:alice.large"];
    const buckets = [
      ofBucket("alice.a", dayBefore),
      ofBucket("alice.gone"),
      { ...ofBucket("alice.b", morning), tags },
    ];
    const repositories = { "_repositories/tenant-alice.buckets": buckets };
    const settings = settingsWith([wiki], { selfService: {} });
    const recovery = await planRecovery(
      bucketWith({ repositories, settings }),
      lossOf(/^seaweedfs/, false),
    );
    expect(partsIn(recovery, "tenant-alice").map(({ name }) => name)).toEqual([
      "alice.a",
      "alice.b",
    ]);
    expect(recovery.withoutBackup).toContain("bucket alice.large of tenant-alice");
  });

  it("can be in a repository of 0.3.0, unless it has been copied", async () => {
    const appBackups = {
      bucket: "backups",
      endpoint: "https://s3.example.net/",
      prefix: "volumes",
    };
    const settings = settingsWith([wiki], { appBackups });
    const planned = async (...own: readonly JsonObject[]) => {
      const repositories = { ...ofWiki(...own), wiki: [ofVolumes()] };
      return partsIn(
        await planRecovery(bucketWith({ settings, repositories }), everything),
        "wiki",
      )[0]?.backup;
    };
    expect(await planned()).toMatchObject({ id: idOf(ofVolumes()), isOld: true });
    const copy = await planned(ofVolumes(night, { id: "c0", original: idOf(ofVolumes()) }));
    expect([copy?.id, copy?.isOld]).toEqual(["c0", undefined]);
  });
});

describe("a repository that restic cannot read", () => {
  const bucket = () => bucketWith({ unreadable: /blog/ });

  it("stops the plan", async () => {
    await expect(planRecovery(bucket(), everything)).rejects.toThrow(
      "backups/old/volumes/_repositories/blog: restic cannot read it, got unable to open config file: 500. Fix: check the bucket, and repeat the command. To start blog without its data, add --skip blog",
    );
  });

  it("does not stop it after --skip", async () => {
    const recovery = await planRecovery(bucket(), everything, { skipped: ["blog"] });
    expect(partsOf(recovery)).toMatchObject({
      blog: "",
      wiki: expect.stringContaining("volumes") as string,
    });
    expect(checkSkipped(recovery, ["blog"])).toHaveLength(1);
  });

  it("does not stop it if its data has survived", async () => {
    expect(Object.keys(partsOf(await planRecovery(bucket(), lossOf(/^wiki/, false))))).toEqual([
      "wiki",
    ]);
  });
});

describe("what is not written", () => {
  it("has a volume that is newer than the backup", async () => {
    const settings = settingsWith([{ ...wiki, volumes: { ...wiki.volumes, "/new": 1 } }]);
    const loss = withClaims(everything, [claim("wiki/new", ofApp)], ["wiki/new"]);
    const recovery = await planRecovery(bucketWith({ settings }), loss);
    expect(partsIn(recovery, "wiki")[0]?.claims).toEqual(["data"]);
    expect(recovery.withoutBackup).toContain("volume new of wiki: is newer than the backup");
  });

  it("has a claim without a snapshot, although its namespace has others", async () => {
    const recovery = await planRecovery(
      bucketWith(),
      withClaims(everything, [claim("blog/new")], ["blog/new"]),
    );
    expect(partsOf(recovery)["blog"]).toBe("volume content");
    expect(recovery.withoutBackup).toContain("volume new of blog");
  });

  it("has a removed application, but not one of custom/", async () => {
    const planned = (...deployedApps: readonly string[]) =>
      planRecovery(bucketWith({ settings: settingsWith([]) }), lossOf(/^wiki/, false), {
        deployedApps,
      });
    const removed = await planned();
    expect(removed.waiting).toEqual([]);
    expect(recoveryText(removed)).toContain(
      "Has a backup, and is not restored\n  wiki: is not in the stack file",
    );
    expect(partsOf(await planned("wiki"))).toEqual({ wiki: "volumes" });
    const pending = recoveryText(await planned("wiki"));
    expect(pending).toMatch(/restored only if custom\/ declares it\n +wiki +volumes/);
    expect(pending).not.toContain("Restored from its backup");
  });

  it("has a repository of which a new cluster knows no claim", async () => {
    const repositories = { "_repositories/shop": [ofVolumes()] };
    expect((await planRecovery(bucketWith({ repositories }), everything)).leftOut).toEqual([
      "shop: has no known claim. If you create one: hybrid app restore shop",
    ]);
  });
});

describe("the NFS export", () => {
  const sharedStorage = { server: "192.168.1.5", path: "/tank/shared" };
  const name = sharedClaimName(sharedStorage);
  const apps = ["photos", "films"].map((app) => ({
    name: app,
    image: wiki.image,
    user: 1_000,
    shared: { "/data": app },
  }));
  const settings = settingsWith([wiki, ...apps], { sharedStorage });
  const optIn = { annotations: { [backupMark]: "true" } };
  const shared = (id: string, metadata?: JsonObject): JsonObject => ({
    ...claim(id, metadata),
    spec: { storageClassName: "shared", volumeName: "static" },
  });

  async function journalOf(id = `photos/${name}`, loss = everything): Promise<RestoreJournal> {
    const [namespace = "", own = ""] = id.split("/");
    const repositories = { [`_repositories/${namespace}`]: [snapshot("claim", `/volumes/${own}`)] };
    const all = withClaims(loss, [shared(id, optIn), shared(`films/${name}`)]);
    const recovery = await planRecovery(bucketWith({ settings, repositories }), all);
    return { recovery, isNewCluster: loss.isNewCluster, lostNodes: [], lostResources: [] };
  }

  const owner = ({
    lostExport = false,
    yes = false,
    isInteractive = true,
    answer = true,
    stack = settings,
  }) =>
    ({
      settings: stack,
      options: { lostExport },
      consent: { yes },
      terminal: { isInteractive, confirm: () => Promise.resolve(answer) },
    }) as unknown as RestoreRun;

  it.each([{ yes: true }, { answer: false }, { isInteractive: false }])(
    "is listed with its command, and not written, after %j",
    async (choice) => {
      const { recovery } = await askAboutExport(owner(choice), await journalOf());
      expect(Object.keys(partsOf(recovery))).toEqual(["wiki", "tenant-alice", "blog"]);
      expect(recoveryText(recovery)).toMatch(
        new RegExp(
          `left as it is\n +photos +shared directories .* 1.0 MiB\n.*hybrid app restore photos --volume ${name} --at \\w+\n`,
        ),
      );
    },
  );

  it.each([{}, { lostExport: true, yes: true }])(
    "is a part for which its users wait after %j",
    async (choice) => {
      const { recovery } = await askAboutExport(owner(choice), await journalOf());
      expect(recovery.waiting.slice(-2)).toMatchObject([
        {
          name: "photos",
          parts: [{ kind: "claim", name, isShared: true, backup: { time: night } }],
        },
        { name: "films", parts: [], exportsOf: ["photos"] },
      ]);
      expect(recoveryText(recovery)).not.toContain("left as it is");
      expect(JSON.stringify(recovery.claims)).not.toContain(name);
    },
  );

  it("is asked about separately from another export", async () => {
    const other = { server: "192.168.1.6", path: "/films" };
    const stack = settingsWith([wiki, ...apps], {
      sharedStorage: { ...sharedStorage, backup: true },
      shares: { films: { ...other, backup: true } },
    });
    const second = sharedClaimName(other);
    const repositories = {
      "_repositories/shares": [name, second].map((one) => snapshot("claim", `/volumes/${one}`)),
    };
    const claims = [`shares/${name}`, `shares/${second}`].map((id) => shared(id, optIn));
    const all = withClaims(everything, [...claims, shared(`blog/${second}`)]);
    const recovery = await planRecovery(bucketWith({ settings: stack, repositories }), all);
    const confirm = (question: string) => Promise.resolve(question.includes("192.168.1.6:/films"));
    const run = { ...owner({ stack }), terminal: { isInteractive: true, confirm } };
    const journal = { recovery, isNewCluster: true, lostNodes: [], lostResources: [] };
    const { recovery: plan } = await askAboutExport(run as unknown as RestoreRun, journal);
    expect(plan.waiting.find((one) => one.name === "shares")?.parts).toMatchObject([
      { name: second },
    ]);
    expect(plan.waiting.filter((one) => one.exportsOf).map((one) => one.name)).toEqual(["blog"]);
    expect(recoveryText(plan)).toContain(`hybrid app restore shares --volume ${name}`);
  });

  it("has the claim from Git created in a new cluster, and never replaced in one that runs", async () => {
    const planned = async (loss: Loss) =>
      (await askAboutExport(owner({}), await journalOf("blog/media", loss))).recovery;
    const [created, kept] = [await planned(everything), await planned(lossOf(/^wiki/, false))];
    expect(created.claims.at(-1)?.object).toMatchObject({
      spec: { storageClassName: "shared", volumeName: "static" },
    });
    const again = withUnfinished(kept, { recovery: created, stores: [], waiting: created.waiting });
    expect(JSON.stringify([kept.claims, again.claims])).not.toContain("media");
  });

  it("keeps the class of that claim, which has no StorageClass", async () => {
    const ask = jest.fn(() => Promise.resolve({}));
    const cluster = { find: () => Promise.resolve(undefined), ask };
    const context = { settings, cluster, wait: fakeContext().wait };
    for (const one of (await journalOf("blog/media")).recovery.savedExports?.[0]?.creates.claims ??
      [])
      await createClaim(context as unknown as DataContext, one, true);
    expect(ask.mock.calls).toMatchObject([[{ body: { spec: { storageClassName: "shared" } } }]]);
  });

  it("is not added to a plan that the cluster has already", async () => {
    const journal = await journalOf();
    const run = owner({ lostExport: true });
    const continued = await askAboutExport(run, { ...journal, follows: journal.recovery.id });
    expect(() => {
      refuseIdleExport(run, continued);
    }).toThrow("--lost-export: needs a new plan");
  });

  it("keeps the annotation with which its claim has opted in", async () => {
    const patch = jest.fn(() => Promise.resolve({}));
    await keepOptIns(
      { cluster: { patch } } as unknown as DataContext,
      (await journalOf()).recovery,
    );
    expect(patch.mock.calls).toEqual([
      [
        `/api/v1/namespaces/photos/persistentvolumeclaims/${name}`,
        { metadata: optIn },
        expect.anything(),
      ],
    ]);
  });
});
