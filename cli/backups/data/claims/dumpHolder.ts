import { claimPod, databasePod } from "../../../../platform/backups/components/claims/pods";
import {
  databaseBackupScript,
  databaseRestoreScript,
  databaseVerifyScript,
  dumpPath,
} from "../../../../platform/backups/components/claims/podScripts";
import { FixableError } from "../../../../base/fixableError";
import { databaseLabel } from "../../../../platform/backups/model/claimBackups";
import { runStep } from "../../../stack/cluster/job";
import type { JobOptions } from "../../../stack/cluster/jobStep";
import { isActive } from "../../../stack/cluster/objects";
import { bucketFix } from "../../volumes/snapshots";
import type { Backup, Holder, Log } from "../holder";
import { anotherBackup, listSeries, saveForUndo } from "../series";
import type { ClaimJobs } from "./jobs";

/** The database of a cluster of CloudNativePG that the program does not manage, such as a tenant's. */
export function dumpHolder(jobs: ClaimJobs): Holder {
  const { found } = jobs;
  const { namespace, name } = found;

  async function verified(
    backup: Backup,
    log: Log,
    skips = false,
  ): Promise<Omit<JobOptions, "title" | "fix">> {
    const pods = await jobs.app(log).pods(`${databaseLabel}=${name}`);
    const instance = pods
      .filter(isActive)
      .flatMap((pod) => pod.spec?.containers ?? [])
      .find((container) => container.name === "postgres");
    if (instance === undefined) {
      throw new FixableError(
        `${namespace}: no instance of ${name} runs`,
        `create the database again, or see: kubectl -n ${namespace} describe clusters.postgresql.cnpg.io ${name}`,
      );
    }
    const template = jobs.template(databasePod(found, instance.image ?? ""));
    const target = { template, variables: { SNAPSHOT: backup.id }, givesUp: true } as const;
    if (skips) return target;
    await runStep(jobs.app(log), {
      ...target,
      title: `verifying the dump of ${name}`,
      script: databaseVerifyScript,
      fix: anotherBackup(namespace),
    });
    return target;
  }

  return {
    owner: namespace,
    kind: "database",
    name,
    list: async (log) => {
      await jobs.ensureLogin(log);
      const template = jobs.template(claimPod(found, { isRoot: false, mount: "none" }));
      return listSeries(jobs.app(log), { template }, "database", dumpPath(name));
    },
    backUp: (log) => jobs.backUp(log),
    testResult: "read, and not loaded",
    test: async (backup, log) => {
      await verified(backup, log);
    },
    prepareRestore: async ({ backup, log, isAfterLoss = false, isContinued = false }) => {
      const target = await verified(backup, log, isAfterLoss || isContinued);
      return {
        save: () =>
          saveForUndo(jobs.app(log), "database", {
            ...target,
            title: `saving the current rows of ${name}`,
            script: databaseBackupScript,
            fix: bucketFix,
          }),
        write: async (_replaces, restoreId) => {
          await runStep(jobs.app(log), {
            ...target,
            kind: "write",
            targets: [`database/${name}`],
            restoreId,
            title: `restoring ${name}`,
            script: databaseRestoreScript,
            fix: "the database is unchanged. Its volume needs room for the old rows and the restored ones: raise its sizeGiB",
          });
        },
      };
    },
  };
}
