import { textAt, tryParseJson } from "../../../base/json";
import { ageText, sizeText } from "../../base/terminal/amounts";

/** How far a run of restic is. It counts the bytes that it has processed, also those that need no transfer. */
export interface ResticProgress {
  readonly bytes: number;
  readonly totalBytes?: number;
  readonly bytesPerSecond?: number;
  readonly secondsLeft?: number;
}

const size = String.raw`(\d+(?:\.\d+)?) ([KMGT]i)?B`;

/** Such as `[1:02:03] 5.00%  7 files 1.500 GiB, total 90 files 30.000 GiB, 0 errors`. */
const linePattern = new RegExp(
  String.raw`^\[([\d:]{4,12})\] [^,]*? files\S* ?,? ${size}(?:, total \d+ files\S* ${size})?`,
  "gm",
);

/** Such as `[1:02:03] 5.00%  3 / 60 packs copied`. */
const packsPattern = /^\[([\d:]{4,12})\] ([\d.]+)% +\d+ \/ \d+ packs/gm;

const bytesOf = (number = "0", prefix = ""): number =>
  Math.round(Number(number) * 1_024 ** (["Ki", "Mi", "Gi", "Ti"].indexOf(prefix) + 1));

const secondsOf = (time: string): number =>
  time.split(":").reduce((sum, part) => sum * 60 + Number(part), 0);

/**
 * Reads the end of a log. The rate is that of these lines. Undefined if none of them states a progress.
 *
 * @param sizeBytes of all data, for a run that counts only packs
 */
export function progressIn(log: string, sizeBytes = 0): ResticProgress | undefined {
  const lines = [
    ...[...log.matchAll(linePattern)].map(([, time = "", ...sizes]) => ({
      seconds: secondsOf(time),
      bytes: bytesOf(sizes[0], sizes[1]),
      totalBytes: bytesOf(sizes[2], sizes[3]),
    })),
    ...[...(sizeBytes > 0 ? log : "").matchAll(packsPattern)].map(([, time = "", percent]) => ({
      seconds: secondsOf(time),
      bytes: Math.round((sizeBytes * Number(percent)) / 100),
      totalBytes: sizeBytes,
    })),
  ];
  // One log can have several runs.
  const first = lines.findLast(({ seconds }, at) => seconds < (lines[at - 1]?.seconds ?? Infinity));
  const last = lines.at(-1);
  if (first === undefined || last === undefined) return undefined;
  const { bytes, totalBytes } = last;
  const rate = Math.round((bytes - first.bytes) / Math.max(1, last.seconds - first.seconds));
  return {
    bytes,
    ...(totalBytes > bytes && { totalBytes }),
    ...(rate > 0 && { bytesPerSecond: rate }),
    ...(rate > 0 && totalBytes > bytes && { secondsLeft: Math.ceil((totalBytes - bytes) / rate) }),
  };
}

/** A line of a log. With `--json`, restic prints its last error as an object, with the stack below its first line. */
export function plainLine(line: string): string {
  if (!line.startsWith('{"message_type":"exit_error"')) return line;
  return textAt(tryParseJson(line), "message").replace(/\n.*/s, "") || line;
}

export function progressText({
  bytes,
  totalBytes,
  bytesPerSecond,
  secondsLeft,
}: Partial<ResticProgress>): string {
  if (bytes === undefined) return "its log cannot be read";
  const left = secondsLeft && ageText(secondsLeft + 59).replace("ago", "left");
  const rate = bytesPerSecond && `${(bytesPerSecond / 125_000).toFixed(1)} Mbit/s`;
  const done = sizeText(bytes) + (totalBytes ? ` of ${sizeText(totalBytes)}` : "");
  return [done, rate, left].filter(Boolean).join(", ");
}
