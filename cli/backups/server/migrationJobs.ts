import { besideServer } from "../../../platform/backups/components/scripts";
import { ApiError } from "../../../components/shared/kubernetes/connection";
import {
  fetchOldScript,
  listOldScript,
  type ServerJobs,
} from "../../../migrations/platform/oldRepositories";
import type { Application } from "../../stack/cluster/application";
import { variablesOfCronJob } from "../../stack/cluster/cronJob";
import { runBesideServer, serverTemplate } from "./jobs";
import { maintenanceCronJob } from "./maintenance";

/** Runs the Jobs of the reader in `migrations/`, which cannot reach the cluster by itself. */
export const migrationJobs = (app: Application): ServerJobs => ({
  app: app.name,
  log: app.log,
  interruption: app.interruption,
  list: async (step, variable) => {
    try {
      const template = await maintenanceCronJob(app.cluster);
      const hasVariable = variablesOfCronJob(template).some(({ name }) => name === variable);
      if (template === undefined || !hasVariable) return [];
      return await runBesideServer(app, { ...step, template, script: listOldScript(besideServer) });
    } catch (error) {
      // The user may only use the application's namespace.
      if (error instanceof ApiError && error.status === 403) return [];
      throw error;
    }
  },
  fetch: async (step) =>
    runBesideServer(app, {
      ...step,
      template: await serverTemplate(app),
      script: fetchOldScript(besideServer),
    }),
});
