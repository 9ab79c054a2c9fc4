import { backupLabel } from "../../../components/backup/names";
import { type Json, type JsonObject, objectAt, objectsAt } from "../../../config/json";
import { nameOf } from "./objects";

const podOf = (cronJob: Json | undefined): JsonObject =>
  objectAt(cronJob, "spec", "jobTemplate", "spec", "template");

/** Whether a CronJob backs up the volumes of an application. A chart can have one of that name too. */
export function isVolumeBackup(cronJob: Json | undefined): boolean {
  const labels = objectAt(podOf(cronJob), "metadata", "labels");
  return nameOf(cronJob) === "backup" && Object.keys(backupLabel).every((key) => key in labels);
}

/** The environment variables of all containers of a CronJob. */
export const variablesOfCronJob = (cronJob: Json | undefined): readonly JsonObject[] =>
  objectsAt(podOf(cronJob), "spec", "containers").flatMap((one) => objectsAt(one, "env"));
