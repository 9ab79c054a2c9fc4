import { writeFileSync } from "node:fs";
import path from "node:path";
import type { Backup } from "../../../cli/backups/data/holder";
import { nearestBackup } from "../../../cli/backups/data/selection";
import { timeText } from "../../../cli/backups/data/text";
import { lastUntil } from "../../../cli/backups/loss/files";
import { readJournal } from "../../../cli/backups/loss/journal";
import { RestoreRecord } from "../../../cli/backups/loss/record";
import { NamespaceRestore } from "../../../cli/commands/restore/data/namespace";
import { extended } from "../../../cli/stack/context";
import { listScript } from "../../../platform/apps/components/backupScripts";
import { objectsAt, textAt } from "../../../base/json";
import { journalName, recordPath } from "../../../config/run/restoreRun";
import {
  bucketsOfTenant,
  PartBackups,
  type PartHolder,
  reachedTimeOf,
} from "../../../migrations/operations/restorePlan";
import { BackupCluster, bucket, scriptOf, wiki } from "../../cli/backups/cluster";
import { closeFakes, fakeProject } from "../../support/fakeCluster";

afterEach(closeFakes);

const day = (number: number, clock = "03:13"): string => `2024-12-0${number}T${clock}:00.000Z`;

const lostClaim = (namespace: string, name: string) => ({
  path: `/api/v1/namespaces/${namespace}/persistentvolumeclaims/${name}`,
  object: { metadata: { namespace, name } },
});

/** With the members that `cli/restore/data/record.ts` of 0.4.0 has. */
const recovery = {
  id: "1",
  isNewCluster: false,
  at: day(2, "12:00"),
  volumes: [],
  stores: [],
  waiting: [
    {
      name: "wiki",
      parts: [{ kind: "volumes", time: day(2) }],
      stores: [],
      isMatched: false,
      jobs: [],
    },
  ],
  namespaces: [],
  claims: [lostClaim("wiki", "data"), lostClaim("blog", "config")],
  databases: [],
  adopted: [],
  withoutBackup: [],
};

it("finishes a restore of 0.4.0: the last backup until its time, into the lost claim only", async () => {
  const app = { ...wiki, volumes: { "/data": 1, "/config": 1 } };
  const cluster = await BackupCluster.start({ appBackups: bucket, apps: [app] });
  cluster.api.set(recordPath, { data: { recovery: JSON.stringify(recovery), claims: "" } });
  const written = new Set<string>();
  cluster.run = (pod) => {
    if (scriptOf(pod) === listScript)
      return JSON.stringify(
        [1, 2, 3].map((number) => ({ id: `day-${number}`, time: day(number) })),
      );
    const variables = objectsAt(objectsAt(pod, "containers")[0], "env");
    const valueOf = (key: string): string =>
      textAt(
        variables.find(({ name }) => name === key),
        "value",
      );
    written.add(`${valueOf("SNAPSHOT")} into ${valueOf("CLAIMS")}`);
    return "";
  };
  const context = extended(cluster.context(), { identity: undefined, archiveKey: undefined });
  const record = await RestoreRecord.read(context.cluster);
  const [waiting] = record?.waiting ?? [];
  if (record === undefined || waiting === undefined) throw new Error("no record");
  await new NamespaceRestore(
    context,
    record,
    waiting,
    () => undefined,
    (work) => work(),
  ).run();
  expect([...written]).toEqual(["day-2 into data"]);
  expect(record.notes).toEqual(["volumes of wiki: restored from day-2 of 2024-12-02 03:13 UTC"]);
  expect(record.recovery.optedIn).toEqual([]);
});

it("gives a journal the lists that it lacks, and keeps those that it has", () => {
  const place = { directory: fakeProject({}), stack: "main" };
  const journal = { recovery: { ...recovery, leftOut: ["blog"] } };
  writeFileSync(path.join(place.directory, journalName("main")), JSON.stringify(journal));
  expect(readJournal(place)?.recovery).toEqual({
    ...journal.recovery,
    optedIn: [],
    withSurvivors: [],
  });
});

describe("the backup of a part", () => {
  const backupAt = (time: string): Backup => ({ id: `of ${time}`, time });
  const holder = (times: readonly string[], more = {}): PartHolder<Backup> => ({
    owner: "wiki",
    title: "bucket of wiki",
    isContinuous: false,
    isNamedBucket: false,
    list: () => Promise.resolve(times.map(backupAt)),
    ...more,
  });
  const backupsOf = (isMatched: boolean) =>
    new PartBackups<Backup>(isMatched, { last: lastUntil, nearest: nearestBackup, timeText });
  const part = { time: day(1) };

  it.each([
    [true, day(2, "04:00"), day(2)],
    [false, day(3), day(1)],
  ])("follows the first part if they are matched: %s", async (isMatched, ofBucket, ofDatabase) => {
    const backups = backupsOf(isMatched);
    const confirmed = backupAt(day(2));
    expect([
      await backups.of({ ...part, backup: confirmed }, holder([day(3)])),
      await backups.of(part, holder([day(1), day(2, "04:00"), day(3)])),
      await backups.of(part, holder([], { isContinuous: true })),
    ]).toEqual([confirmed, backupAt(ofBucket), { id: ofDatabase, time: ofDatabase }]);
  });

  it("may be missing only for a new bucket of a tenant", async () => {
    expect(await backupsOf(false).of(part, holder([], { isNamedBucket: true }))).toBeUndefined();
    await expect(backupsOf(false).of(part, holder([]))).rejects.toThrow(
      "bucket of wiki: expected the backup of 2024-12-01 03:13 UTC, got none",
    );
  });
});

it("takes the buckets of a tenant's last run, and the declared ones", () => {
  const saved = Object.entries({ gone: day(1), a: day(2), b: day(2, "04:00"), later: day(3) }).map(
    ([name, time]) => ({ path: `/buckets/alice.${name}`, time }),
  );
  expect(bucketsOfTenant(saved, saved[2], ["alice.a", "alice.new"])).toEqual([
    "alice.a",
    "alice.b",
    "alice.new",
  ]);
  expect(bucketsOfTenant(saved, undefined, ["alice.new"])).toEqual(["alice.new"]);
});

it("does not take the last upload of an archive for the time that it reaches", () => {
  const planned = { id: "20241201T024100", time: day(1) };
  expect(reachedTimeOf(planned)).toBeUndefined();
  expect(reachedTimeOf({ ...planned, target: { targetLSN: "0/4000000" } })).toBe(day(1));
});
