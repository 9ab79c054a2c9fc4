import { listScript, snapshotHosts } from "../../components/apps/backupScripts";
import { type Json, numberAt, objectsAt, textAt, valueAt } from "../../config/json";
import { table } from "../shared/table";
import type { Application } from "./application";
import { runStep } from "./job";

export interface Snapshot {
  readonly id: string;
  /** The id in the log of its backup. A tag changes the id. */
  readonly originalId: string;
  /** ISO 8601, in UTC. */
  readonly time: string;
  readonly sizeMiB: number;
  readonly isBeforeRestore: boolean;
  /** A repair has removed damaged data from it. */
  readonly isIncomplete: boolean;
}

export const bucketFix =
  "check hybrid:appBackups, hybrid:backupAccessKeyId and hybrid:backupSecretKey. The lock of an interrupted run expires after 30 minutes";

/** The snapshots of an application, oldest first. @throws Error if it has none */
export async function listSnapshots(app: Application): Promise<readonly Snapshot[]> {
  const [json = "[]"] = await runStep(app, {
    title: "listing the backups",
    fix: bucketFix,
    template: await app.cronJob("restore"),
    script: listScript,
    claims: [],
    results: /^\[[{\]]/,
  });
  const snapshots = objectsAt(JSON.parse(json) as Json).map((snapshot) => ({
    id: textAt(snapshot, "id"),
    originalId: textAt(snapshot, "original"),
    time: new Date(textAt(snapshot, "time")).toISOString(),
    sizeMiB: numberAt(snapshot, "summary", "total_bytes_processed") / 2 ** 20,
    isBeforeRestore: textAt(snapshot, "hostname") === snapshotHosts.beforeRestore,
    isIncomplete: [valueAt(snapshot, "tags")].flat().includes("repaired"),
  }));
  if (snapshots.length > 0) return snapshots.toSorted((a, b) => a.time.localeCompare(b.time));
  throw new Error(`${app.name}: has no backup yet. Fix: hybrid app backup ${app.name}`);
}

export const snapshotTable = (snapshots: readonly Snapshot[]): string =>
  table(
    snapshots.map(({ id, time, sizeMiB, isBeforeRestore, isIncomplete }) => [
      id.slice(0, 8),
      `${time.slice(0, 16).replace("T", " ")} UTC`,
      `${sizeMiB.toFixed(1)} MiB`,
      [isBeforeRestore && "before a restore", isIncomplete && "incomplete"]
        .filter(Boolean)
        .join(", "),
    ]),
  );

/** @param at `latest`, a day such as `2026-12-24`, or the start of an id */
export function selectSnapshot(snapshots: readonly Snapshot[], at: string): Snapshot {
  const byId = snapshots.filter(
    ({ id, originalId }) => id.startsWith(at) || originalId.startsWith(at),
  );
  const selected =
    byId.length === 1
      ? byId[0]
      : snapshots.findLast(
          ({ time, isBeforeRestore }) =>
            !isBeforeRestore && (at === "latest" || time.startsWith(`${at}T`)),
        );
  if (selected !== undefined) return selected;
  throw new Error(
    `--at: expected the id or the day of a backup, got '${at}'. Fix: choose from\n${snapshotTable(snapshots)}`,
  );
}
