import type { CronJob, Job } from "../../base/kubernetes/kinds/builtIn";

/*
 * What an interrupted `hybrid app restore` of 0.4.0 or earlier leaves in the cluster. No annotation tells that it has
 * stopped the application, or what its Job writes.
 */

const backupLabel = "hybrid.cluster/volume-backup";

/** Such a restore has only suspended the backups. @param backups the CronJobs that back up an application's volumes */
export const isLeftByUnmarkedRestore = (backups: readonly CronJob[]): boolean =>
  backups.some(({ spec }) => spec?.suspend === true);

/** For a Job without a list of its targets. If a command has started it, it can write to each claim that it mounts. */
export function targetsOfUnmarkedJob({ metadata, spec }: Job): readonly string[] {
  const pod = spec?.template ?? {};
  const isControlled = metadata?.ownerReferences?.some(({ controller }) => controller === true);
  if (isControlled || !(backupLabel in (pod.metadata?.labels ?? {}))) return [];
  return (pod.spec?.volumes ?? []).flatMap(
    ({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? [],
  );
}
