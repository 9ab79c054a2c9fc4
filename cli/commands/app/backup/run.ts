import { textAt } from "../../../../config/json";
import { backupTable } from "../../../backups/data/text";
import { repairRepository } from "../../../backups/server/repair";
import {
  type AppInvocation,
  type Application,
  withApplication,
} from "../../../stack/cluster/application";
import { listSnapshots } from "../../../backups/volumes/snapshots";
import { backUpVolumes } from "../../../backups/volumes/volumes";

export function runList(invocation: AppInvocation<{ readonly json: boolean }>): Promise<number> {
  const { json } = invocation.options;
  const print = async (app: Application): Promise<void> => {
    const snapshots = await listSnapshots(app);
    if (snapshots.length === 0) {
      const last = textAt(await app.cronJob("backup"), "status", "lastSuccessfulTime");
      throw new Error(
        last === ""
          ? `${app.name}: has no backup yet. Fix: hybrid app backup ${app.name}`
          : `${app.name}: the bucket shows no backup, but one succeeded at ${last}. Fix: 'hybrid doctor' checks the bucket. After a change of bucket or prefix, run: hybrid app backup ${app.name}`,
      );
    }
    const items = snapshots.map((one) => ({ ...one, sizeMiB: (one.sizeBytes ?? 0) / 2 ** 20 }));
    console.log(json ? JSON.stringify(items, null, 2) : backupTable(snapshots));
  };
  return withApplication(invocation, print, json ? console.error : console.log);
}

export const runBackup = (
  invocation: AppInvocation<{ readonly repair: boolean; readonly yes?: boolean }>,
): Promise<number> =>
  withApplication(invocation, async (app) => {
    const { repair, yes } = invocation.options;
    if (repair && !(await repairRepository(app, yes))) return;
    await backUpVolumes(app);
    console.log(`${app.name} is backed up`);
  });
