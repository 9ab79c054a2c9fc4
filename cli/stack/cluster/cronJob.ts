import { backupLabel } from "../../../components/backup/names";
import { type Json, type JsonObject, objectAt, objectsAt } from "../../../config/base/json";
import { nameOf } from "./objects";

export const podOfCronJob = (cronJob: Json | undefined): JsonObject =>
  objectAt(cronJob, "spec", "jobTemplate", "spec", "template");

/** Whether a pod, or the template of one, belongs to a backup or a restore. */
export const hasBackupLabel = (pod: Json): boolean =>
  Object.keys(backupLabel).every((key) => key in objectAt(pod, "metadata", "labels"));

/** Whether a CronJob backs up the volumes of an application. A chart can have one of that name too. */
export const isVolumeBackup = (cronJob: Json | undefined): boolean =>
  nameOf(cronJob) === "backup" && hasBackupLabel(podOfCronJob(cronJob));

/** The environment variables of all containers of a CronJob. */
export const variablesOfCronJob = (cronJob: Json | undefined): readonly JsonObject[] =>
  objectsAt(podOfCronJob(cronJob), "spec", "containers").flatMap((one) => objectsAt(one, "env"));
