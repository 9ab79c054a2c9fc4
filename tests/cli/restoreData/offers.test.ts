import type { RestoreJournal } from "../../../cli/backups/loss/journal";
import { type Recovery, RestoreRecord } from "../../../cli/backups/loss/record";
import { planRecovery } from "../../../cli/backups/recovery/plan";
import { recoveryText } from "../../../cli/backups/recovery/text";
import type { RestoreRun } from "../../../cli/commands/restore/context";
import { withUnfinished } from "../../../cli/commands/restore/data/secondLoss";
import { decide } from "../../../cli/commands/restore/decisions";
import type { Cluster } from "../../../cli/stack/cluster/cluster";
import { extended } from "../../../cli/stack/context";
import { type JsonObject, textAt } from "../../../base/json";
import {
  bucketWith,
  everything,
  lossOf,
  ofBucket,
  ofVolumes,
  settingsWith,
  snapshot,
  wiki,
} from "./fixtures";

const at = (hour: number): string => `2026-11-21T0${hour}:13:00.000Z`;
const idOf = (one: JsonObject): string => textAt(one, "id").slice(0, 8);
const backup = (hour: number, files: number, ...tags: readonly string[]): JsonObject =>
  ofVolumes(at(hour), {
    tags,
    summary: { total_files_processed: files, total_bytes_processed: files * 2 ** 20 },
  });
const complete = backup(3, 200, "disk:data:a");
const failed = backup(4, 0, "run:1", "disk:data:a");
const repaired = backup(5, 7, "repaired");
const record = snapshot("failed", "/volumes", "2000-01-01T00:00:00Z", {
  tags: ["run:1", "failed"],
});

/** Without `answers`, the command has `--yes`. */
async function plan(
  backups: readonly JsonObject[],
  { answers = [] as readonly boolean[], ids = [] as readonly string[], loss = everything } = {},
  earlier?: Recovery,
  isContinued = earlier !== undefined,
) {
  const repositories = {
    "_repositories/wiki": [...backups, record],
    "_repositories/wiki.buckets": [3, 4, 5].map((hour) => ofBucket("app-wiki", at(hour))),
  };
  const settings = settingsWith([{ ...wiki, database: { site: "home" } }]);
  const bucket = bucketWith({ settings, repositories });
  const typed = [...answers];
  const run = extended(bucket, {
    options: { skip: [], backup: ids },
    consent: { yes: answers.length === 0 },
    terminal: { isInteractive: true, confirm: () => Promise.resolve(typed.shift()) },
  }) as unknown as RestoreRun;
  const journal = JSON.stringify({ recovery: earlier ?? (await planRecovery(bucket, loss)) });
  const { recovery } = await decide(
    bucket,
    run,
    JSON.parse(journal) as RestoreJournal,
    isContinued,
  );
  const { parts = [] } = recovery.waiting.find(({ name }) => name === "wiki") ?? {};
  const times = parts.map(({ time, isUndecided }) => (isUndecided ? "undecided" : time));
  const until = recovery.stores.find(({ name }) => name === "wiki-db")?.until;
  return { recovery, times, until, text: recoveryText(recovery) };
}

it("takes the complete backup directly before an incomplete one with --yes, and shows both", async () => {
  const { times, until, text } = await plan([complete, failed]);
  expect([...times, until]).toEqual([at(3), at(3), at(3)]);
  expect(text).toMatch(
    /last complete +\w+ of 2026-11-21 03:13 UTC, 200 files, 200.0 MiB +chosen\n/,
  );
  expect(text).toMatch(/newest, incomplete +\w+ of 2026-11-21 04:13 UTC, 0 files, 0.0 KiB\n/);
});

it("sets no surviving database back for it", async () => {
  const { times, until } = await plan([complete, failed], {
    loss: lossOf(/^(wiki|seaweedfs)/, false),
  });
  expect([times.length, until]).toEqual([2, undefined]);
});

it.each([
  ["two incomplete backups", [complete, failed, repaired], []],
  ["no complete backup", [failed], []],
  ["two refusals", [complete, failed], [false, false]],
])("chooses nothing after %s", async (_, backups, answers) => {
  const { times, until, text } = await plan(backups, { answers });
  expect([times[0], until]).toEqual(["undecided", undefined]);
  expect(text).toContain("stays stopped");
});

it.each([
  [{ answers: [true] }, 3],
  [{ answers: [false, true] }, 5],
  [{ ids: [idOf(repaired)] }, 5],
])("gives the bucket and the database the time of the choice %j", async (choice, hour) => {
  const { times, until } = await plan([complete, failed, repaired], choice);
  expect([...times, until]).toEqual([at(hour), at(hour), at(hour)]);
});

it("copies the database after a later choice, which is final", async () => {
  const first = await plan([complete, failed, repaired]);
  const { recovery, times, until } = await plan([], { ids: [idOf(repaired)] }, first.recovery);
  expect([...times, until]).toEqual([at(5), at(5), at(5), undefined]);
  expect((await plan([], { ids: [idOf(repaired)] }, recovery)).recovery).toEqual(recovery);
  await expect(plan([], { ids: [idOf(complete)] }, recovery)).rejects.toThrow("--backup: expected");
});

it.each([true, false])(
  "matches a database that an earlier plan has recovered; continued: %s",
  async (isContinued) => {
    const first = { ...(await plan([complete, failed, repaired])).recovery, stores: [] };
    const ids = [idOf(complete)];
    expect((await plan([], { ids }, first, isContinued)).text).toMatch(/postgres restore \S+ wiki/);
    const { times } = await plan([], { ids, answers: [true] }, first, isContinued);
    expect(times).toEqual([at(3), at(3), at(3)]);
  },
);

it("restores the volumes of two losses from the chosen backup", async () => {
  const next = (await plan([complete, failed, repaired])).recovery;
  const chosen = (await plan([], { ids: [idOf(repaired)] }, next)).recovery;
  const first = JSON.parse(JSON.stringify(chosen).replaceAll('["data"]', '["files"]')) as Recovery;
  const both = withUnfinished(next, { ...first, recovery: first });
  const { recovery, times, until } = await plan([], { ids: [idOf(complete)] }, both, false);
  const { parts = [] } = recovery.waiting.find(({ name }) => name === "wiki") ?? {};
  expect(parts[0]?.claims).toEqual(["files", "data"]);
  expect([...times, until]).toEqual([at(3), at(3), at(3)]);
});

it("records a later choice, and refuses another one from a second laptop", async () => {
  const open = (await plan([complete, failed, repaired])).recovery;
  const choose = async (one: JsonObject) => (await plan([], { ids: [idOf(one)] }, open)).recovery;
  let stored: JsonObject = { data: { recovery: JSON.stringify(open) } };
  const cluster = {
    find: () => Promise.resolve(stored),
    patch: (_: string, body: JsonObject) => Promise.resolve((stored = body)),
  } as unknown as Cluster;
  const submit = async (one: Recovery) => (await RestoreRecord.read(cluster))?.withChoices(one);
  const first = await choose(complete);
  await submit(first);
  for (const other of [open, await choose(repaired)])
    await expect(submit(other)).rejects.toThrow("--plan-again");
  expect((await submit(first))?.recovery).toEqual(first);
});

it("names the last complete backup of an earlier disk, and takes it on request", async () => {
  const backups = [complete, failed, backup(5, 1, "disk:data:b")];
  const { times, text } = await plan(backups);
  expect(times[0]).toBe(at(5));
  expect(text).toContain(
    `last of an earlier disk  ${idOf(complete)} of 2026-11-21 03:13 UTC, 200 files`,
  );
  expect((await plan(backups, { ids: [idOf(complete)] })).times).toEqual([at(3), at(3)]);
  expect((await plan([complete, backup(5, 1, "disk:data:a")])).text).not.toContain("--backup");
});
