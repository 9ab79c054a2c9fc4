import type { CronJob } from "../../base/kubernetes/kinds/builtIn";
import { namespace as databaseNamespace } from "../../platform/features/postgres/databases";
import { nameOf, namespaceOf } from "../stack/cluster/objects";
import type { BackupVerdict } from "./backupJudge";

/* The steps for a fault of a backup that `status` and `doctor` both print. */

/** @param command takes that backup now */
export const backUpNow = (
  { owner, needsRepair }: BackupVerdict,
  command = `hybrid backup ${owner}`,
): string => (needsRepair ? `repair ${owner} first, then: ${command}` : command);

export const archiverLog = (database: string): string =>
  `kubectl -n ${databaseNamespace} logs service/${database}-rw -c plugin-barman-cloud --tail=20`;

export const retentionLog = `kubectl -n ${databaseNamespace} logs -l 'job-name,!cnpg.io/cluster' --tail=20`;

/** A Job that is created by hand ignores the `concurrencyPolicy`, so it would run beside an active one. */
export function runAgain(cronJob: CronJob, time: number): string {
  const [kubectl, name] = [`kubectl -n ${namespaceOf(cronJob)}`, nameOf(cronJob)];
  const [active] = cronJob.status?.active ?? [];
  return active === undefined
    ? `${kubectl} create job --from=cronjob/${name} ${name}-${Math.floor(time)}`
    : `a run has not ended: ${kubectl} describe job ${active.name ?? ""}`;
}
