import { gzipSync } from "node:zlib";
import { lsnText, segmentBytes } from "../../platform/features/postgres/wal";

/* Files of Barman, with only the fields that a plan reads. The drills and the recorded archive have real ones. */

export type ArchiveFiles = Readonly<Record<string, Buffer>>;

const hex = (number: number): string => number.toString(16).toUpperCase().padStart(8, "0");
const walName = (number: number, timeline: number): string =>
  hex(timeline) + hex(number >> 8) + hex(number % 256);
const recordBytes = 40;
const emptyPages = gzipSync(Buffer.alloc(segmentBytes - 8_192));

/** Of a record in a segment. */
export const lsnAt = (segment: number, index: number): string =>
  lsnText(segment * segmentBytes + (index + 1) * recordBytes);

/** A segment with commits at these times, and the record that closes it. */
export function segmentFile(
  number: number,
  commits: readonly string[] = [],
  timeline = 1,
): ArchiveFiles {
  const page = Buffer.alloc(8_192);
  page.writeUInt32LE(0x2_d118);
  page.writeBigUInt64LE(BigInt(number * segmentBytes), 8);
  page.writeBigUInt64LE(1n, 24);
  for (const [index, time] of commits.entries()) {
    const record = page.subarray((index + 1) * recordBytes);
    Object.assign(record, { 0: 34, 17: 1, 24: 255, 25: 8 });
    record.writeBigInt64LE(BigInt(Date.parse(time) - Date.UTC(2_000, 0, 1)) * 1_000n, 26);
  }
  page.writeUInt32LE(24, (commits.length + 1) * recordBytes);
  const name = walName(number, timeline);
  return { [`wals/${name.slice(0, 16)}/${name}.gz`]: Buffer.concat([gzipSync(page), emptyPages]) };
}

export const baseIdOf = (time: string): string => time.replaceAll(/[-:]/g, "").slice(0, 15);

/** A base backup that needs `length` segments. */
export function baseFiles(
  time: string,
  segment: number,
  { timeline = 1, systemid = 1, status = "DONE", length = 1 } = {},
): ArchiveFiles {
  const [wal, lsn] = [walName(segment, timeline), lsnAt(segment, 0)];
  const ended = `${time.slice(0, 19).replace("T", " ")}.000000+00:00`;
  const info = `begin_wal=${wal}\nbegin_xlog=${lsn}\nend_time=${ended}\nend_wal=${walName(segment + length - 1, timeline)}\nend_xlog=${lsn}\nstatus=${status}\nsystemid=${systemid}\ntimeline=${timeline}\n`;
  return {
    [`base/${baseIdOf(time)}/backup.info`]: Buffer.from(info),
    [`base/${baseIdOf(time)}/data.tar.gz`]: Buffer.from("data"),
  };
}

/** @param lines each has an ancestor, its last LSN and the reason, separated by tabs */
export const historyFile = (timeline: number, ...lines: readonly string[]): ArchiveFiles => ({
  [`wals/${hex(timeline)}.history.gz`]: gzipSync(`${lines.join("\n\n")}\n`),
});

export const without = (files: ArchiveFiles, pattern: RegExp): ArchiveFiles =>
  Object.fromEntries(Object.entries(files).filter(([name]) => !pattern.test(name)));

/** The answers of a recovered instance, whose new timeline begins with the segment 2. @param replayed undefined if that is gone */
export function recoveredInstance(history: string, replayed?: number) {
  const page = Buffer.alloc(8_192);
  page.writeUInt32LE(0x2_d118);
  page.writeBigUInt64LE(BigInt(2 * segmentBytes), 8);
  Object.assign(page.subarray(recordBytes), { 0: 114, 24: 255, 25: 88, 38: replayed });
  return (sql: string): string | undefined => {
    if (sql.includes(".history")) return history;
    return replayed && sql.includes("pg_read_binary_file") ? page.toString("hex") : undefined;
  };
}
