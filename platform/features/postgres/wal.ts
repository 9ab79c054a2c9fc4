/* Reads the headers of WAL records. A recovery needs its end as an LSN, which Barman does not store. */

export const pageBytes = 8_192;
const headerBytes = 24;
const [continuesRecord, hasLongHeader] = [1, 2];
const epoch = Date.UTC(2_000, 0, 1);

export const segmentBytes = 2 ** 24;

export function parseLsn(text: string): number {
  const [high = NaN, low = NaN] = text.split("/").map((part) => parseInt(part, 16));
  return high * 2 ** 32 + low;
}

export const lsnText = (lsn: number): string =>
  `${Math.floor(lsn / 2 ** 32).toString(16)}/${(lsn % 2 ** 32).toString(16)}`.toUpperCase();

export interface WalRecord {
  readonly lsn: number;
  /** Of a commit or an abort, before which a recovery to a time can stop. Milliseconds, rounded up. */
  readonly time: number | undefined;
  /** Of a shutdown checkpoint or the end of a recovery: the timeline of the record before it. */
  readonly previousTimeline: number | undefined;
}

/** The identifier that `initdb` gave the cluster. */
export const systemOf = (segment: Buffer): string => String(segment.readBigUInt64LE(headerBytes));

function timeOf(record: Buffer): number | undefined {
  const isEnd = record[17] === 1 && [0, 0x20, 0x30, 0x40].includes(record.readUInt8(16) & 0x70);
  if (!isEnd) return undefined;
  // The time follows the origin, the top transaction, and the length in one or four bytes.
  let at = headerBytes;
  if (record[at] === 253) at += 3;
  if (record[at] === 252) at += 5;
  at += record[at] === 255 ? 2 : 5;
  return epoch + Math.ceil(Number(record.readBigInt64LE(at)) / 1_000);
}

/** It follows the length, an LSN or a time, and the record's own timeline. */
const previousTimelineOf = (record: Buffer): number | undefined =>
  record.length >= 42 && record[17] === 0 && [0, 0x90].includes(record.readUInt8(16) & 0xf0)
    ? record.readUInt32LE(headerBytes + 14)
    : undefined;

/** A closed segment ends with pages of zeros. */
function* pagesOf(segments: readonly Buffer[]): Generator<Buffer> {
  for (const segment of segments)
    for (let at = 0; at < segment.length && segment.readUInt16LE(at) !== 0; at += pageBytes)
      yield segment.subarray(at, at + pageBytes);
}

/** The records that begin and end within consecutive segments. */
export function* recordsOf(segments: readonly Buffer[]): Generator<WalRecord> {
  let open: { readonly lsn: number; readonly parts: Buffer[] } | undefined;
  for (const page of pagesOf(segments)) {
    const flags = page.readUInt16LE(2);
    let at = flags & hasLongHeader ? 40 : headerBytes;
    // After a crash, a page can drop the record that the one before it began.
    let rest = flags & continuesRecord ? page.readUInt32LE(16) : 0;
    for (; at < pageBytes; rest = 0) {
      if (rest === 0) {
        rest = page.readUInt32LE(at);
        if (rest < headerBytes) break;
        open = { lsn: Number(page.readBigUInt64LE(8)) + at, parts: [] };
      }
      open?.parts.push(page.subarray(at, at + Math.min(rest, 64)));
      at += Math.ceil(rest / 8) * 8;
      if (!open || at > pageBytes) continue;
      const record = Buffer.concat(open.parts);
      yield { lsn: open.lsn, time: timeOf(record), previousTimeline: previousTimelineOf(record) };
    }
  }
}
