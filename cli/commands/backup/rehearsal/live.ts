import { FixableError } from "../../../../base/fixableError";
import type { CronJob } from "../../../../base/kubernetes/kinds/builtIn";
import { messageOf } from "../../../../base/messageOf";
import type { Backup, Holder, Log } from "../../../backups/data/holder";
import { timeText } from "../../../backups/data/text";
import type { StackContext } from "../../../stack/context";

/** Between the clocks of a node and the bucket. */
const skewMilliseconds = 300_000;

/**
 * Requires that the backups reach as far as the cluster has written them. Files change after their backup, so for
 * them, the last scheduled run counts.
 *
 * @returns why that is unknown
 */
export async function compareWithLive(
  { cluster }: Pick<StackContext, "cluster">,
  { owner, compareEnd, cronJob, list }: Holder,
  tested: Backup,
  log: Log,
): Promise<string | undefined> {
  if (cronJob === undefined) return compareEnd?.(log);
  const found: CronJob | string | undefined = await cluster.find(cronJob).catch(messageOf);
  if (typeof found === "string") return found;
  const start = found?.status?.lastScheduleTime ?? "";
  const isRunning = (found?.status?.active ?? []).length > 0;
  const hasSucceeded =
    !isRunning && Date.parse(found?.status?.lastSuccessfulTime ?? "") >= Date.parse(start);
  const isOfRun = ({ time }: Backup): boolean =>
    Date.parse(time) >= Date.parse(start) - skewMilliseconds;
  if (!hasSucceeded || isOfRun(tested) || (await list(log)).some(isOfRun)) return undefined;
  throw new FixableError(
    `expected the backup that the cluster has taken at ${timeText(start)}, got that of ${timeText(tested.time)}`,
    `find out what deletes files in the bucket, and run: hybrid backup ${owner}`,
  );
}
