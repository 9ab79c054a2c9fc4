import { mayPass } from "../../../cli/base/wait";
import { FixableError } from "../../../base/fixableError";
import { messageOf } from "../../../base/messageOf";
import type { Archive } from "./archive";
import { currentTimeline } from "./reached";
import { uploadError } from "./recovery";
import type { Session } from "./session";
import { lsnText, parseLsn, segmentBytes } from "./wal";

/** A crash resets `pg_stat_archiver`, so this asks for the segment that is being written. */
const position = `SELECT pg_current_wal_flush_lsn(), ${currentTimeline}`;

/**
 * Requires the last closed WAL segment of a running cluster in its archive. It writes nothing.
 *
 * @returns why the cluster cannot be asked
 */
export async function compareEnd(
  session: Pick<Session, "sql" | "waitFor">,
  name: string,
  openArchive: () => Promise<Archive>,
  fix: string,
): Promise<string | undefined> {
  const rows = await session.sql(name, [position]).catch(messageOf);
  if (typeof rows === "string") return rows;
  const [lsn = "", timeline = ""] = rows.join().split("|");
  const closed = parseLsn(lsn) - (parseLsn(lsn) % segmentBytes);
  const waiting = `SELECT count(*) FROM pg_ls_archive_statusdir()
    WHERE name LIKE '%.ready' AND left(name, 24) < pg_walfile_name('${lsnText(closed + 1)}')`;
  const isUploaded = async () => (await session.sql(name, [waiting])).join() === "0";
  const options = { seconds: 120, tolerates: mayPass };
  if (!(await session.waitFor("the upload of the newest WAL", isUploaded, options)))
    throw uploadError(name);
  const archive = await openArchive();
  const last = (await archive.timeline(parseInt(timeline, 16))).segments.at(-1);
  const end = last ? last.start + segmentBytes : 0;
  if (end >= closed) return undefined;
  throw new FixableError(
    `${archive.name}: the archive lacks its end: expected the WAL until ${lsnText(closed)}, got it until ${lsnText(end)}`,
    fix,
  );
}
