// @lazyImports
import { messageOf } from "../../../base/messageOf";
import { movesArchive } from "../../../platform/backups/model/deployedArchive";
import { failedOf, forEachHolder, type Task } from "../../backups/data/each";
import type { Holder, Log } from "../../backups/data/holder";
import { findHolders, searchesOf } from "../../backups/data/searches";
import { mayPass, NotYet, type Wait } from "../../base/wait";
import type { UpContext } from "./context";
import { type Changes, inOwnCluster } from "./updateBackups";

/* WAL in a new place restores nothing until a base backup is there too. */

/** The instances may have to restart, and for some seconds their archiver still uses the former place. */
const patience = { pollSeconds: 15, seconds: 600 };

/** Takes base backups until one is in the bucket of the stack file. */
export async function backUpInNewPlace(
  { list, backUp }: Pick<Holder, "list" | "backUp">,
  log: Log,
  wait: Wait,
): Promise<void> {
  // This machine may not reach the bucket. The operator's word must then do.
  const earlier = await list(log).catch(() => undefined);
  const isNew = ({ id }: { readonly id: string }): boolean =>
    !earlier?.some((backup) => backup.id === id);
  let looks = 0;
  const attempt = async (): Promise<true | NotYet> => {
    // The first look is a pause.
    if (looks++ === 0) return new NotYet();
    await backUp(log);
    const isThere = earlier === undefined || (await list(log)).some(isNew);
    return isThere || new NotYet("the base backup is not there");
  };
  const what = "the instances to use the new bucket";
  await wait.until(attempt, { ...patience, what, fix: "hybrid doctor", tolerates: mayPass });
}

/** @returns whether each cluster has a base backup in its place, as far as this plan has changed that */
export async function takeFirstBaseBackups(context: UpContext, plan: Changes): Promise<boolean> {
  if (!movesArchive(plan)) return true;
  const { settings, stack, progress, interruption } = context;
  const searches = searchesOf(settings).filter(({ what }) => what === "databases");
  const task: Task<void> = {
    title: "taking base backups of PostgreSQL",
    width: 3,
    work: (holder, log) => backUpInNewPlace(holder, log, context.wait),
  };
  const cause = await inOwnCluster(context, async (cluster) => {
    const { holders, failures } = await findHolders(cluster, [], searches);
    const failed = failedOf(await forEachHolder(holders, task, progress, interruption));
    return failures[0] ?? (failed.length > 0 ? "see above" : undefined);
  }).catch((error: unknown) => (interruption.aborted ? "interrupted" : messageOf(error)));
  if (cause === undefined) return true;
  progress.say(
    `${context.isPlain ? "warning: " : "\n"}PostgreSQL has taken no base backup since its archive has changed (${cause}). Without one, a new bucket or folder restores nothing. Fix: hybrid postgres backup --stack ${stack}`,
  );
  return false;
}
