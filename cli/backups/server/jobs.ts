import { FixableError } from "../../../base/fixableError";
import { backupNamespace } from "../../../config/model/backups/volumeServers";
import type { CronJob } from "../../../base/kubernetes/kinds/builtIn";
import { Application } from "../../stack/cluster/application";
import { runStep } from "../../stack/cluster/job";
import type { JobOptions } from "../../stack/cluster/jobStep";
import { maintenanceCronJob } from "./maintenance";

/** The template of the jobs beside the backup server. */
export async function serverTemplate({ name, cluster }: Application): Promise<CronJob> {
  const template = await maintenanceCronJob(cluster);
  if (template !== undefined) return template;
  throw new FixableError(
    `${name}: expected a backup server, got none`,
    "set hybrid:backup, and run 'hybrid up'",
  );
}

/** Runs a script of `platform/backups/components/scripts.ts` on the repository of an application. */
export const runBesideServer = (app: Application, step: JobOptions): Promise<readonly string[]> =>
  runStep(new Application(app, backupNamespace, app.log), {
    ...step,
    givesUp: true,
    variables: { ...step.variables, REPOSITORY: app.name },
  });
