import type * as k8s from "@pulumi/kubernetes";
import { nonRootPod } from "../../../base/kubernetes/containerSecurity";

/**
 * A CronJob that uploads a backup. Only one runs at a time, with up to five attempts within the deadline.
 *
 * @param cron schedule in UTC
 * @param labels of its pods
 */
export const snapshotJob = (
  cron: string,
  spec: k8s.types.input.core.v1.PodSpec,
  labels: Readonly<Record<string, string>> = {},
  activeDeadlineSeconds = 3_600,
): k8s.types.input.batch.v1.CronJobSpec => ({
  schedule: cron,
  // A refresh sees only the fields that the program sets.
  suspend: false,
  timeZone: "Etc/UTC",
  concurrencyPolicy: "Forbid",
  successfulJobsHistoryLimit: 1,
  failedJobsHistoryLimit: 3,
  jobTemplate: {
    spec: {
      backoffLimit: 4,
      activeDeadlineSeconds,
      template: {
        // The API server drops empty labels, which a refresh then reports as a change.
        metadata: Object.keys(labels).length === 0 ? {} : { labels },
        spec: { restartPolicy: "Never", ...spec },
      },
    },
  },
});

/** Security context of a pod whose containers pass a snapshot on as one user. */
export const snapshotUser = nonRootPod(65_532, { runAsGroup: 65_532, fsGroup: 65_532 });
