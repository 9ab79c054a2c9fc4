import { backupLabel } from "../../../components/backup/names";
import { type Json, objectAt } from "../../../config/json";
import { nameOf } from "./objects";

/** Whether a CronJob backs up the volumes of an application. A chart can have one of that name too. */
export function isVolumeBackup(cronJob: Json | undefined): boolean {
  const pod = objectAt(cronJob, "spec", "jobTemplate", "spec", "template");
  const labels = objectAt(pod, "metadata", "labels");
  return nameOf(cronJob) === "backup" && Object.keys(backupLabel).every((key) => key in labels);
}
