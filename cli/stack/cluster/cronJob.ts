import { backupLabel } from "../../../platform/backups/components/names";
import type { Container, CronJob, Pod, PodTemplate } from "../../../base/kubernetes/kinds/builtIn";
import { nameOf } from "./objects";

export const podOfCronJob = (cronJob: CronJob | undefined): PodTemplate =>
  cronJob?.spec?.jobTemplate?.spec?.template ?? {};

export const claimsOfCronJob = (template: CronJob): readonly string[] =>
  (podOfCronJob(template).spec?.volumes ?? [])
    .filter((volume) => volume.persistentVolumeClaim !== undefined)
    .map((volume) => volume.name ?? "");

/** Whether a pod, or the template of one, belongs to a backup or a restore. */
export const hasBackupLabel = (pod: Pod | PodTemplate): boolean =>
  Object.keys(backupLabel).every((key) => key in (pod.metadata?.labels ?? {}));

/** Whether a CronJob backs up the volumes of an application. A chart can have one of that name too. */
export const isVolumeBackup = (cronJob: CronJob | undefined): boolean =>
  nameOf(cronJob) === "backup" && hasBackupLabel(podOfCronJob(cronJob));

/** The environment variables of all containers of a CronJob. */
export const variablesOfCronJob = (cronJob: CronJob | undefined): NonNullable<Container["env"]> =>
  (podOfCronJob(cronJob).spec?.containers ?? []).flatMap((container) => container.env ?? []);
