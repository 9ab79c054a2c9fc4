import { allRepositories } from "../../../components/backup/scripts";
import { backupNamespace, maintenanceName } from "../../../config/model/backups/server";
import { type Json, textAt } from "../../../config/base/json";
import { maintenanceCronJob, readMaintenance } from "../../backups/server/maintenance";
import { variablesOfCronJob } from "../../stack/cluster/cronJob";
import { createdAt } from "../../stack/cluster/objects";
import { type Finding, ok, problem } from "../checks/check";
import { hoursSince, limitOf } from "./otherBackups";

const subject = "verification";
const kubectl = `kubectl -n ${backupNamespace}`;

/** The URL of the folder in which the maintenance works. */
function bucketOf(cronJob: Json): string {
  const variable = variablesOfCronJob(cronJob).find(({ name }) => name === "FOLDER_URL");
  return textAt(variable, "value").replace(/^s3:/, "");
}

/** Reports each repository in which the last maintenance found a fault, and a maintenance that does not run. */
export async function checkMaintenance(
  connection: Parameters<typeof readMaintenance>[0],
  now: Date,
): Promise<readonly Finding[]> {
  const cronJob = await maintenanceCronJob(connection);
  if (cronJob === undefined) return [];
  const run = await readMaintenance(connection);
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
  if (run?.isComplete === false)
    return [...findings, problem(subject, "the last run failed", logs)];
  const ageHours = hoursSince(run?.time ?? createdAt(cronJob), now);
  const seen =
    run === undefined ? "no run yet" : `the last run is ${ageHours.toFixed(1)} hours old`;
  if (ageHours > limitOf(cronJob, now)) {
    const fix = `${kubectl} create job --from=cronjob/${maintenanceName} ${maintenanceName}-${now.getTime()}`;
    return [...findings, problem(subject, seen, fix)];
  }
  return findings.length > 0 ? findings : [ok(subject, seen)];
}
