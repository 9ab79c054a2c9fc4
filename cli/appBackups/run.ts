import { repairScript } from "../../components/apps/backupScripts";
import { type AppInvocation, type Application, withApplication } from "./application";
import { runStep } from "./job";
import { bucketFix, listSnapshots, snapshotTable } from "./snapshots";

export function runList(invocation: AppInvocation<{ readonly json: boolean }>): Promise<number> {
  const { json } = invocation.options;
  const print = async (app: Application): Promise<void> => {
    const snapshots = await listSnapshots(app);
    console.log(json ? JSON.stringify(snapshots, null, 2) : snapshotTable(snapshots));
  };
  return withApplication(invocation, print, json ? console.error : console.log);
}

export const runBackup = (
  invocation: AppInvocation<{ readonly repair: boolean }>,
): Promise<number> =>
  withApplication(invocation, async (app) => {
    const template = await app.cronJob("backup");
    if (invocation.options.repair) {
      const fix = "set another hybrid:appBackups.prefix, which starts new repositories";
      await runStep(app, {
        title: "repairing the repository",
        fix,
        template,
        script: repairScript,
      });
    }
    const fix = `if the repository is damaged, run 'hybrid app backup ${app.name} --repair'; otherwise ${bucketFix}`;
    // Not an error: the first run creates the repository.
    const results = /^(Fatal: repository does not exist|Is there a repository|s3:)/;
    await runStep(app, { title: "backing up the volumes", fix, template, results });
    console.log(`${app.name} is backed up`);
  });
