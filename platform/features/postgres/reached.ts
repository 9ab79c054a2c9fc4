import { type JsonObject, textAt } from "../../../base/json";
import { parseHistory } from "./archive";
import type { Session } from "./session";
import { lsnText, pageBytes, parseLsn, recordsOf, segmentBytes } from "./wal";

/*
 * What a recovery has replayed. If the bucket refuses a segment, PostgreSQL takes that of a former timeline, which can
 * have the target's LSN too. The history file still names the wanted timeline. Only the WAL record that begins the new
 * timeline names the replayed one.
 */

export const currentTimeline = "left(pg_walfile_name(pg_current_wal_lsn()), 8)";

/** Before PostgreSQL 17, the first LSN of a segment names the one before it. */
const readPage = (lsn: number): string =>
  `SELECT encode(pg_read_binary_file('pg_wal/' || pg_walfile_name('${lsnText(lsn + 1)}'), ${lsn % segmentBytes}, ${pageBytes}, true), 'hex')`;

/** @returns how a recovered cluster differs from its `recoveryTarget`. It must still have its first WAL segment */
export async function differenceFrom(
  session: Pick<Session, "sql">,
  name: string,
  target: JsonObject,
): Promise<string | undefined> {
  const history = await session.sql(name, [
    `SELECT pg_read_file('pg_wal/' || ${currentTimeline} || '.history')`,
  ]);
  const { last, at } = parseHistory(history.join("\n"), NaN);
  if (last === undefined) return "expected the history of a recovery, got none";
  const page = last.lsn - (last.lsn % pageBytes);
  const pages = await session.sql(name, [page, page + pageBytes].map(readPage));
  const replayed = [...recordsOf(pages.map((hex) => Buffer.from(hex, "hex")))].find(
    ({ lsn, previousTimeline }) => lsn >= last.lsn && previousTimeline !== undefined,
  )?.previousTimeline;
  const [timeline = "", lsn = "", time = ""] = ["TLI", "LSN", "Time"].map((key) =>
    textAt(target, `target${key}`),
  );
  if (timeline !== "" && Number(timeline) !== last.parent)
    return `expected the timeline ${timeline}, got ${last.parent}`;
  // A target can precede the start of its timeline.
  if (replayed !== at(last.lsn - 1))
    return `expected the timeline ${at(last.lsn - 1)}, got ${replayed ?? "an unknown one"}`;
  const isAtEnd = lsn
    ? parseLsn(last.reason.replace("after LSN ", "")) === parseLsn(lsn)
    : Date.parse(/^before (.*)/.exec(last.reason)?.[1] ?? "") >= Date.parse(time);
  return isAtEnd ? undefined : `expected the end ${lsn || time}, got '${last.reason}'`;
}
