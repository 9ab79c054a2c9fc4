import type { Loss } from "../../../cli/backups/loss/loss";
import {
  acceptGaps,
  matchDatabases,
  type MomentOptions,
} from "../../../cli/backups/recovery/moments";
import { planRecovery } from "../../../cli/backups/recovery/plan";
import { withLostExport } from "../../../cli/backups/recovery/sharedExport";
import { recoveryText } from "../../../cli/backups/recovery/text";
import { currentBackup } from "../../../cli/commands/restore/data/storeBackup";
import { sharedClaimName } from "../../../config/model/storage/sharedVolume";
import { baseFiles, historyFile, lsnAt, segmentFile, without } from "../../support/barmanArchive";
import {
  archive,
  type BucketChoice,
  bucketWith,
  claim,
  everything,
  lossOf,
  morning,
  night,
  partsOf,
  settingsWith,
  snapshot,
  wiki,
} from "./fixtures";

const answer = (isYes: boolean) => ({ confirm: jest.fn(() => Promise.resolve(isYes)) });

async function plan(
  choice: BucketChoice,
  loss: Loss,
  options?: MomentOptions,
  isExportLost = false,
) {
  const bucket = bucketWith(choice);
  const planned = await planRecovery(bucket, loss);
  const lost = isExportLost ? (planned.savedExports ?? []) : [];
  const recovery = await matchDatabases(bucket, lost.reduce(withLostExport, planned), options);
  const store = recovery.stores.find(({ name }) => name !== "vault");
  return { recovery, store, parts: partsOf(recovery)["wiki"], text: recoveryText(recovery) };
}

const withInstance = { ...wiki, bucket: false, database: { site: "home" } };
const cut = without(archive, /3\.gz/);

it("recovers a shared instance to its end, and copies one database from the time of its files", async () => {
  const { store, text } = await plan({}, everything);
  expect(store?.backup?.time).toBe(morning);
  expect(text).toMatch(/wiki +database +2026-11-21 03:13 UTC/);
});

it("recovers an instance of one application once, and names the command for its later rows", async () => {
  const { store, parts, text } = await plan({ settings: settingsWith([withInstance]) }, everything);
  expect([parts, store?.backup?.target?.["targetTime"]]).toEqual(["wiki-db, volumes", night]);
  expect(text).toContain(`hybrid postgres restore ${morning} wiki`);
});

it.each([
  ["ends before the files", without(archive, /[34]\.gz/), "02:50:00"],
  [
    "begins after them",
    { ...without(archive, /^base/), ...baseFiles("2026-11-21T05:00:00Z", 3) },
    "05:00:01",
  ],
])("states both times if the archive %s", async (_, files, time) => {
  expect((await plan({ archive: files }, everything)).text).toContain(
    `its restored files are of 2026-11-21 03:13:00 UTC, and its database is of 2026-11-21 ${time} UTC`,
  );
});

it.each([
  ["volume", /^(databases|seaweedfs)/, "postgres, bucket app-wiki"],
  ["bucket", /^(databases|wiki)/, "postgres, volumes"],
])("does not set a database back behind a surviving %s", async (_, lost, expected) => {
  const { parts, text } = await plan({}, lossOf(lost, false), answer(true));
  expect(parts).toBe(expected);
  expect(text).toContain("its database is of 2026-11-21 09:00:00 UTC");
});

it.each([
  ["yes", answer(true), true],
  ["no", answer(false), false],
  ["--yes", {}, false],
])("decides about a surviving database after %s", async (_, options, goesBack) => {
  const { parts, text } = await plan({}, lossOf(/^(wiki|seaweedfs)/, false), options);
  expect(parts?.endsWith("database back")).toBe(goesBack);
  expect(text.includes(`hybrid postgres restore ${night} wiki`)).toBe(!goesBack);
});

it("leaves a surviving database as it is if its archive is unusable", async () => {
  const choice = { archive: without(archive, /^wals/) };
  const { text } = await plan(choice, lossOf(/^(wiki|seaweedfs)/, false), answer(true));
  expect(text).toContain("its database is of now. postgres-pg18: lacks the WAL");
});

it("archives from no earlier timeline, but copies the database from there", async () => {
  const forked = {
    ...archive,
    ...historyFile(2, `1\t${lsnAt(2, 0)}\tbefore`),
    ...segmentFile(2, [morning], 2),
  };
  const { store, parts } = await plan(
    { settings: settingsWith([withInstance]), archive: forked },
    everything,
  );
  expect([parts, store?.backup?.target?.["targetTLI"]]).toEqual([
    "wiki-db, volumes, database",
    "2",
  ]);
});

it("keeps the time of the files for an archive that may still grow", async () => {
  const { store } = await plan(
    { settings: settingsWith([withInstance]), archive: cut },
    everything,
  );
  expect(store?.until).toBe(night);
});

describe("with files on a share", () => {
  const nas = { server: "192.168.1.5", path: "/tank" };
  const [name, time] = [sharedClaimName(nas), "2026-11-21T03:00:00.000Z"];
  const repositories = { "_repositories/shares": [snapshot("claim", `/volumes/${name}`, time)] };
  const shared = { ...claim(`shares/${name}`), spec: { storageClassName: "shared" } };
  const claims = [...everything.storage.claims, shared];
  const loss = { ...everything, storage: { ...everything.storage, claims } };

  it.each([
    ["is lost", {}, true, time],
    ["has survived", {}, false, morning],
    ["is read-only", { readOnly: true }, false, night],
  ])(
    "that %s, the database follows what the application has",
    async (_, more, isLost, expected) => {
      const app = { ...withInstance, shared: { "/photos": "nas:photos" } };
      const settings = settingsWith([app], { shares: { nas: { ...nas, ...more } } });
      expect((await plan({ settings, repositories }, loss, {}, isLost)).store?.backup?.time).toBe(
        expected,
      );
    },
  );
});

it("accepts a gap only after a question that names the time", async () => {
  const [{ recovery }, yes] = [await plan({ archive: cut }, everything), answer(true)];
  const limit = "only up to 2026-11-21 02:50:00 UTC";
  for (const options of [{}, answer(false)])
    await expect(acceptGaps(recovery, options)).rejects.toThrow(limit);
  await acceptGaps(recovery, yes);
  expect(yes.confirm.mock.calls).toEqual([[expect.stringContaining(limit)]]);
});

it.each([
  ["a gap", cut],
  ["an earlier end", without(archive, /4\.gz/)],
])("asks again if the archive has %s after the plan", async (_, files) => {
  const { recovery, store } = await plan({}, everything);
  const record = { recovery, has: () => false, finish: () => Promise.resolve() };
  const current = (options: MomentOptions) =>
    currentBackup(
      ...([bucketWith({ archive: files }), record, store, options] as unknown as Parameters<
        typeof currentBackup
      >),
    );
  await expect(current({})).rejects.toThrow("can be restored only up to");
  expect((await current(answer(true))).notes).toEqual([
    expect.stringContaining("has changed since the plan"),
  ]);
});
