import type { DataContext, Loss } from "../../../cli/backups/loss/loss";
import type { Recovery } from "../../../cli/backups/loss/record";
import { matchDatabases } from "../../../cli/backups/recovery/moments";
import { planRecovery } from "../../../cli/backups/recovery/plan";
import { consentToShares } from "../../../cli/commands/restore/data/shareConsent";
import { surveyShares } from "../../../cli/commands/restore/shares";
import { markedTag } from "../../../platform/backups/components/claims/podScripts";
import type { Pod } from "../../../base/kubernetes/kinds/builtIn";
import { checkContainerName, emptyShareCode } from "../../../platform/apps/model/shareChecks";
import { placeOf } from "../../../config/model/storage/shares";
import { savedClaimName, sharedClaimName } from "../../../config/model/storage/sharedVolume";
import { skipTag } from "../../../platform/backups/model/skipPatterns";
import type { Settings } from "../../../config/sections/settings";
import type { AnyShare } from "../../../config/sections/sharedStorage";
import { exampleInput } from "../../support/examples";
import { machineNode } from "../../support/hardware";
import { bucketWith, claim, morning, night, settingsWith, snapshot } from "../restoreData/fixtures";

/* `hybrid restore` after an empty share has taken the place of a lost one. */

const nas = { server: "192.168.1.5", path: "/tank" };
const disk = { node: machineNode().name };
const name = savedClaimName(nas);
const files = {
  name: "files",
  image: "ghcr.io/me/files:1.0.0",
  user: 1_000,
  shared: { "/srv": "documents" },
};
const jellyfin = { use: "jellyfin", hostname: "tv.example.org" };
const stackWith = (
  sharedStorage: AnyShare,
  apps: readonly object[] = [files, jellyfin],
): Settings =>
  settingsWith(apps, { ...exampleInput("machine"), tenants: undefined, sharedStorage });

const podOn = (share: AnyShare, exitCode: number): Pod => ({
  spec: { volumes: [{ persistentVolumeClaim: { claimName: sharedClaimName(share) } }] },
  status: {
    initContainerStatuses: [
      { name: checkContainerName(savedClaimName(share)), lastState: { terminated: { exitCode } } },
    ],
  },
});

it.each([nas, disk])(
  "calls %j lost if a pod refuses it, and not if its check is killed",
  (share) => {
    const fateWith = (exitCode: number) =>
      surveyShares(
        stackWith(share),
        [],
        [{ node: machineNode(), volumes: "all", answer: { disks: [] } } as never],
        [podOn(share, exitCode)],
      ).shares[placeOf(share)];
    expect([fateWith(emptyShareCode), fateWith(137)]).toEqual(["lost", undefined]);
  },
);

const skipping = (patterns: string): string => skipTag + btoa(patterns);
const saved = (time: string, ...tags: readonly string[]) =>
  snapshot("claim", `/volumes/${name}`, time, { tags: [...tags] });
const filled = saved(night, `disk:${name}:1`, skipping("/media"));

async function plan(
  snapshots: readonly ReturnType<typeof saved>[],
  settings = stackWith(nas),
  target = settings,
) {
  const claims = ["shares", "files", "jellyfin"].map((namespace) => ({
    ...claim(`${namespace}/${name}`),
    spec: { storageClassName: "shared" },
  }));
  const loss: Loss = {
    isNewCluster: false,
    storage: { namespaces: [], databases: [], claims },
    lostClaims: [],
    volumes: [],
    shares: { [placeOf(nas)]: "lost" },
  };
  const bucket = bucketWith({ settings, repositories: { "_repositories/shares": [...snapshots] } });
  const recovery = await matchDatabases(bucket, await planRecovery(bucket, loss, { target }), {
    confirm: () => Promise.resolve(true),
  });
  return { recovery, parts: recovery.waiting.flatMap(({ parts }) => parts) };
}

it("restores the last backup with files to a lost export, and names its media library", async () => {
  const { recovery, parts } = await plan([filled, saved(morning)]);
  expect(parts).toMatchObject([{ place: placeOf(nas), time: night }]);
  expect(recovery.withoutBackup).toEqual([`the media library ${placeOf(nas)}/media`]);
  expect(recovery.lostShares).toEqual([placeOf(nas)]);
});

it("restores an emptied inbox as it was last", async () => {
  expect((await plan([filled, saved(morning, markedTag)])).parts).toMatchObject([
    { time: morning },
  ]);
});

it("names a lost export without a backup", async () => {
  expect((await plan([])).recovery.withoutBackup).toEqual([`the share ${placeOf(nas)}`]);
});

it("does not look for a moved library in a backup that has left it out", async () => {
  const moved = stackWith(nas, [files, { ...jellyfin, shared: { "/media": "films" } }]);
  expect((await plan([filled], stackWith(nas), moved)).parts).toMatchObject([
    { place: placeOf(nas) },
  ]);
});

it("sets no database back to a backup that lacks its application's directory", async () => {
  const app = { ...files, database: "postgres" };
  const kindsWith = async (patterns: string): Promise<readonly string[]> =>
    (
      await plan([saved(night, `disk:${name}:1`, skipping(patterns))], stackWith(nas, [app]))
    ).parts.map(({ kind }) => kind);
  expect(await kindsWith("/media")).toContain("database");
  expect(await kindsWith("/documents")).not.toContain("database");
});

it.each([
  [{ lostShares: [placeOf(nas)], isNewCluster: false }, [`empty.${name}`]],
  [{ lostShares: [], isNewCluster: true }, [`surviving.${name}`]],
  [{ lostShares: [], isNewCluster: false }, []],
])(
  "lets applications start empty only on a share that the plan calls lost (%#)",
  async (recovery, keys) => {
    const patched: string[] = [];
    const cluster = {
      serverTime: () => Promise.resolve(0),
      list: () => Promise.resolve([{ metadata: { namespace: "files" } }]),
      patch: (_: string, { data }: { data: object }) =>
        Promise.resolve(patched.push(...Object.keys(data))),
    };
    await consentToShares(
      { cluster, settings: stackWith(nas) } as unknown as DataContext,
      recovery as unknown as Recovery,
    );
    expect(patched).toEqual(keys);
  },
);
