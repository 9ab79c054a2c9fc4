import type { Connection } from "../../../components/kubernetes/connection";
import { backupNamespace, maintenanceName } from "../../../config/backups/server";
import { textAt } from "../../../config/json";
import { maintenanceCronJob, readMaintenance } from "../../backupServer/maintenance";
import { maximumAgeHours } from "../backupAge";
import { type Finding, ok, problem } from "../check";

const subject = "verification";
const kubectl = `kubectl -n ${backupNamespace}`;

/** Reports each repository in which the last maintenance found a fault, and a maintenance that does not run. */
export async function checkMaintenance(
  connection: Connection,
  now: Date,
): Promise<readonly Finding[]> {
  const cronJob = await maintenanceCronJob(connection);
  if (cronJob === undefined) return [];
  const run = await readMaintenance(connection);
  const logs = `${kubectl} logs job/${run?.job}`;
  const findings = (run?.faults ?? []).map(({ fault, repository }) =>
    fault === "damaged"
      ? problem(repository, "its backups are damaged", `hybrid app backup ${repository} --repair`)
      : problem(repository, "its expired backups were not deleted", logs),
  );
  if (run?.isComplete === false)
    return [...findings, problem(subject, "the last run failed", logs)];
  const since = run?.time ?? textAt(cronJob, "metadata", "creationTimestamp");
  const ageHours = (now.getTime() - Date.parse(since)) / 3_600_000;
  const seen =
    run === undefined ? "no run yet" : `the last run is ${ageHours.toFixed(1)} hours old`;
  if (ageHours > (maximumAgeHours(textAt(cronJob, "spec", "schedule"), now) ?? 0)) {
    const fix = `${kubectl} create job --from=cronjob/${maintenanceName} ${maintenanceName}-${now.getTime()}`;
    return [...findings, problem(subject, seen, fix)];
  }
  return findings.length > 0 ? findings : [ok(subject, seen)];
}
