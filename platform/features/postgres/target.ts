import type { Backup } from "../../../cli/backups/data/holder";
import type { Moment } from "../../../cli/backups/loss/store";
import { FixableError } from "../../../base/fixableError";
import type { Archive, Base, Segment, Timeline } from "./archive";
import { lsnText, segmentBytes } from "./wal";

/*
 * Plans a recovery. PostgreSQL takes each failed download for the end of the archive. With a target, it fails instead,
 * and begins no new timeline.
 */

async function firstCommit(archive: Archive, timeline: Timeline, from: number): Promise<number> {
  const segments = timeline.segments.filter(({ start }) => start + segmentBytes > from);
  for (const index of segments.keys()) {
    const records = await archive.records(segments, index);
    const found = records.find(({ lsn, time }) => lsn >= from && time !== undefined);
    if (found?.time !== undefined) return found.time;
  }
  return Infinity;
}

/** The newest timeline, unless a recovery has left commits behind that the database had at that time. */
async function timelineAt(archive: Archive, time: number): Promise<Timeline> {
  const [newest = 1, ...earlier] = archive.timelineIds;
  let chosen = await archive.timeline(newest);
  let later = chosen;
  for (const id of time === Infinity ? [] : earlier) {
    if ((await firstCommit(archive, later, later.start)) <= time) break;
    const former = await archive.timeline(id);
    const fork = later.parent === id ? later.start : Math.min(later.start, former.start);
    if ((await firstCommit(archive, former, fork)) <= time) chosen = former;
    later = former;
  }
  return chosen;
}

/** A base backup, and its WAL up to the first missing segment. */
interface Replay {
  readonly base: Base;
  readonly segments: readonly Segment[];
  /** The archive has later WAL, or a later base backup. */
  readonly hasGap: boolean;
}

/** Newest first. An empty cluster can have added base backups of its own. */
async function* replaysOf(archive: Archive, timeline: Timeline): AsyncGenerator<Replay> {
  const last = timeline.segments.at(-1);
  if (last === undefined) return;
  const system = await archive.systemOf(last);
  let known = last.start + segmentBytes;
  for (const id of archive.baseIds) {
    const base = await archive.base(id);
    if (base?.system !== system) continue;
    if (timeline.id === archive.timelineIds[0] && base.timeline > timeline.id) known = Infinity;
    if (timeline.at(base.end - 1) !== base.timeline) continue;
    known = Math.max(known, base.end);
    const first = base.start - (base.start % segmentBytes);
    const segments = timeline.segments
      .filter(({ start }) => start >= first)
      .filter(({ start }, index) => start === first + index * segmentBytes);
    const end = first + segments.length * segmentBytes;
    if (end >= base.end) yield { base, segments, hasGap: end < known };
  }
}

/** The last record and the last commit. */
async function endOf(archive: Archive, { base, segments }: Replay) {
  let [lsn, commit] = [0, 0];
  for (let index = segments.length - 1; index >= 0 && commit === 0; index -= 1) {
    for (const record of await archive.records(segments, index)) {
      lsn = Math.max(lsn, record.lsn);
      commit = Math.max(commit, record.time ?? 0);
    }
  }
  return { lsn, commit, time: Math.max(commit, base.time) };
}

/** PostgreSQL refuses the number of a timeline whose history is not in the archive. */
function timelineTarget({ name, timelineIds }: Archive, { id, parent }: Timeline) {
  if (id === 1 || parent !== undefined) return { targetTLI: String(id) };
  if (id === timelineIds[0]) return {};
  throw new FixableError(
    `${name}: lacks the history of the timeline ${id}`,
    "copy its .history file from the former backup.prefix, or choose a later moment",
  );
}

/**
 * How a recovery gets closest to a moment. Its `time` is earlier if the archive ends before, and later if the first base
 * backup does not precede it.
 *
 * @returns undefined without a complete base backup
 */
export async function planTarget(archive: Archive, moment: Moment): Promise<Backup | undefined> {
  const limitOf = (time?: string): number => (time === undefined ? Infinity : Date.parse(time));
  const wanted = limitOf(moment.until);
  const timeline = await timelineAt(archive, wanted);
  let replay: Replay | undefined;
  for await (const older of replaysOf(archive, timeline)) {
    const isEnough = replay !== undefined && replay.base.time <= wanted;
    if (isEnough && older.segments.at(-1) !== replay?.segments.at(-1)) break;
    replay = older;
    if (older.base.time <= Math.min(wanted, limitOf(moment.baseUntil))) break;
  }
  if (replay === undefined) {
    for (const id of archive.baseIds) {
      if ((await archive.base(id)) === undefined) continue;
      throw new FixableError(
        `${archive.name}: lacks the WAL of each base backup`,
        "put the files of its folder 'wals' back into the bucket",
      );
    }
    return undefined;
  }
  const { base, segments, hasGap } = replay;
  // Barman reads the clock just before the backup ends.
  const until = wanted < base.time ? base.time + 1_000 : wanted;
  const end = await endOf(archive, replay);
  // PostgreSQL reaches a time only at a later commit.
  const stopsEarly = end.commit > until;
  const time = new Date(stopsEarly ? until : end.time).toISOString();
  const stop = stopsEarly ? { targetTime: time } : { targetLSN: lsnText(end.lsn) };
  const gap = `${archive.name} lacks the WAL after ${segments.at(-1)?.path.replace(/.*\//, "") ?? ""}`;
  return {
    id: stop.targetLSN ?? time,
    time,
    target: { backupID: base.id, ...timelineTarget(archive, timeline), ...stop },
    ...(hasGap && end.time < until && { gap }),
  };
}
