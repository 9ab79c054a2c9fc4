import type { Job } from "../../../base/kubernetes/kinds/builtIn";
import type { KubernetesObject } from "../../../base/kubernetes/kinds/live";
import { targetsOfUnmarkedJob } from "../../../migrations/operations/unmarkedRestore";
import type { Application } from "./application";
import { annotationOf, hasCondition, nameOf } from "./objects";
import { waitUntilGone } from "./waits";

/* The Jobs of restores, which outlive their command. */

/** On a Job that writes, and on its pods: its targets. */
export const writesAnnotation = "hybrid.cluster/writes";

export const isWriter = (jobOrPod: KubernetesObject): boolean =>
  annotationOf(jobOrPod, writesAnnotation) !== "";

/** Whether a Job has used up its attempts. */
export const hasGivenUp = (job: Job): boolean => hasCondition(job, "Failed");

const targetsOf = (job: Job): readonly string[] =>
  isWriter(job) ? annotationOf(job, writesAnnotation).split(" ") : targetsOfUnmarkedJob(job);

/** Deletes the chosen Jobs of earlier commands, and waits for the end of their pods. */
export async function endEarlierJobs(
  app: Application,
  isChosen: (job: Job, targets: readonly string[]) => boolean,
): Promise<void> {
  const jobs: readonly Job[] = await app.cluster.list(app.path("batch", "jobs"));
  for (const job of jobs) {
    if (!isChosen(job, targetsOf(job))) continue;
    const path = app.path("batch", `jobs/${nameOf(job)}`);
    app.log(`  ending the Job ${nameOf(job)} of an earlier command`);
    await app.cluster.remove(path, { propagationPolicy: "Foreground" });
    await waitUntilGone(app, path, "its pod has not ended, perhaps on a node that is down");
  }
}
