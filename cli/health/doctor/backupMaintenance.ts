import { allRepositories } from "../../../platform/backups/components/scripts";
import type { CronJob } from "../../../base/kubernetes/kinds/builtIn";
import { backupNamespace } from "../../../config/model/backups/volumeServers";
import { variablesOfCronJob } from "../../stack/cluster/cronJob";
import { type BackupObjects, type BackupVerdict, isFault } from "../backupJudge";
import { runAgain } from "../backupSteps";
import { type Finding, ok, problem } from "../checks/check";
import { hoursOld } from "./judgedBackups";

const subject = "verification";
const kubectl = `kubectl -n ${backupNamespace}`;

/** The URL of the folder in which the maintenance works. */
function bucketOf(cronJob: CronJob): string {
  const variable = variablesOfCronJob(cronJob).find(({ name }) => name === "FOLDER_URL");
  return variable?.value?.replace(/^s3:/, "") ?? "";
}

/** Reports each repository in which the last maintenance found a fault, and a maintenance that does not run. */
export function maintenanceFindings(
  cluster: BackupObjects,
  verdict: BackupVerdict,
): readonly Finding[] {
  const { cronJob = {}, lastRun: run, state, time } = verdict;
  if (state !== "failed") {
    const seen = time === undefined ? "no run yet" : `the last run is ${hoursOld(cluster, time)}`;
    return [
      isFault(verdict)
        ? problem(subject, seen, runAgain(cronJob, cluster.time))
        : ok(subject, seen),
    ];
  }
  const logs = `${kubectl} logs job/${run?.job}`;
  const findings = (run?.faults ?? []).map(({ fault, repository }) => {
    if (fault === "damaged") {
      const fix = `hybrid app backup ${repository} --repair`;
      return problem(repository, "its backups are damaged", fix);
    }
    if (fault !== "unreadable")
      return problem(repository, "its expired backups were not deleted", logs);
    return problem(
      repository === allRepositories ? subject : repository,
      `the bucket ${bucketOf(cronJob)} failed a request during the verification`,
      `check its key, its limit of downloads and its storage class. The error is in: ${logs}`,
    );
  });
  return run?.isComplete ? findings : [...findings, problem(subject, "the last run failed", logs)];
}
