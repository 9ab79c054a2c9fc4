import { repairScript } from "../../components/apps/backupScripts";
import { dropDamageScript, repairSnapshotsScript } from "../../components/backup/scripts";
import { isNotFound } from "../../components/kubernetes/connection";
import type { Application } from "../appBackups/application";
import { isVolumeBackup } from "../appBackups/cronJob";
import { runStep } from "../appBackups/job";
import { runBesideServer, serverTemplate } from "./jobs";
import { recordRepair } from "./maintenance";

const fix =
  "repeat the command. If it fails again, set another prefix for the backups, which starts new repositories";

/**
 * Drops the damaged data of a repository, and removes from its snapshots what cannot be uploaded again.
 *
 * @returns whether it belongs to an application with volumes, which upload what they still have
 */
export async function repairRepository(app: Application): Promise<boolean> {
  const template = await serverTemplate(app);
  const backup = await app.connection
    .ask({ method: "GET", path: app.path("batch", "cronjobs/backup") })
    .then((cronJob) => (isVolumeBackup(cronJob) ? cronJob : undefined))
    .catch((error: unknown) => {
      if (isNotFound(error)) return undefined;
      throw error;
    });
  await runBesideServer(app, {
    title: "removing damaged data",
    fix,
    template,
    script: dropDamageScript,
  });
  if (backup !== undefined) {
    await runStep(app, {
      title: "uploading the volumes again",
      fix,
      template: backup,
      script: repairScript,
    });
  }
  await runBesideServer(app, {
    title: "repairing the backups",
    fix,
    template,
    script: repairSnapshotsScript,
  });
  await recordRepair(app.connection, app.name);
  app.log(`the backups of ${app.name} are repaired`);
  return backup !== undefined;
}
