import { FixableError } from "../../../../base/fixableError";
import type { CronJob } from "../../../../base/kubernetes/kinds/builtIn";
import { backupTable } from "../../../backups/data/text";
import { unfinishedJobOf } from "../../../backups/data/unfinishedJob";
import { repairRepository } from "../../../backups/server/repair";
import { listSnapshots } from "../../../backups/volumes/snapshots";
import { backUpVolumes } from "../../../backups/volumes/volumes";
import { Application } from "../../../stack/cluster/application";
import type { Invocation } from "../../../stack/command";
import { extended } from "../../../stack/context";

export async function runAppBackups(
  invocation: Invocation<{ readonly json: boolean }>,
): Promise<number> {
  const { options, terminal } = invocation;
  const [name = ""] = invocation.args;
  const listing = extended(invocation, { cluster: invocation.cluster.forListing });
  const app = new Application(listing, name, options.json ? terminal.note : terminal.print);
  const snapshots = await listSnapshots(app);
  if (snapshots.length === 0) {
    const cronJob: CronJob = await app.cronJob("backup");
    const lastSuccess = cronJob.status?.lastSuccessfulTime;
    const backUp = `hybrid app backup ${app.name}`;
    if (!lastSuccess) throw new FixableError(`${app.name}: has no backup yet`, backUp);
    throw new FixableError(
      `${app.name}: the bucket shows no backup, but one succeeded at ${lastSuccess}`,
      `'hybrid doctor' checks the bucket. After a change of bucket or prefix, run: ${backUp}`,
    );
  }
  const items = snapshots.map((snapshot) => ({
    ...snapshot,
    sizeMiB: (snapshot.sizeBytes ?? 0) / 2 ** 20,
  }));
  if (options.json) terminal.json(items);
  else terminal.print(backupTable(snapshots));
  return 0;
}

export async function runAppBackup(
  invocation: Invocation<{ readonly repair: boolean; readonly yes: boolean }>,
): Promise<number> {
  const { options, terminal } = invocation;
  const [name = ""] = invocation.args;
  const app = new Application(invocation, name, terminal.print);
  const unfinished = await unfinishedJobOf(app);
  // Damage can be what has stopped a restore.
  const repair = { yes: options.yes, isIncomplete: unfinished !== undefined };
  if (options.repair && !(await repairRepository(app, terminal, repair))) return 0;
  if (unfinished) throw unfinished;
  await backUpVolumes(app);
  terminal.print(`${name} is backed up`);
  return 0;
}
