import type * as k8s from "@pulumi/kubernetes";
import { jobs } from "../../../../catalog/containers";
import { images } from "../../../../catalog/images";
import { resourcesOf } from "../../../../catalog/values";
import { bucketJobName, bucketRepository } from "../../model/buckets";
import { backupDeadlineSeconds, spreadCron } from "../../model/schedule";
import { nonRootPod } from "../../../../base/kubernetes/containerSecurity";
import type { Site } from "../../../../config/sections/settings";
import { onSite } from "../../../../config/names/siteLabel";
import { snapshotJob } from "../../../../components/shared/uploads/snapshotJob";
import { unprivileged } from "../../../../components/shared/workloads/unprivileged";
import { clientVariables } from "../client";
import { backupLabel } from "../names";
import { copyProgram } from "../series";
import { bucketBackupScript, remote, stagingDirectory } from "./scripts";

export interface BucketBackup {
  /** The namespace that uses the buckets. Its Secret `bucketJobName` also has the keys of the AWS SDKs. */
  readonly owner: string;
  /** A name, or a pattern with a final `*`. */
  readonly buckets: string;
  readonly site: Site;
  readonly cron: string;
  readonly endpoint: string;
  /** Labels of the pod that serves the buckets. */
  readonly serverLabels: Readonly<Record<string, string>>;
  /** Holds the copy of a bucket. Default: the disk of the node. */
  readonly stagingClaim: string | undefined;
  /** For a copy that does not fit. */
  readonly spaceFix: string;
}

/** The kubelet evicts pods when 15 % of a node's disk are left. */
const nodeSparePercent = 20;
const user = 1_000;

/** The nightly backup of the buckets of one owner, and the template of their restore. */
export function bucketJob(backup: BucketBackup): k8s.types.input.batch.v1.CronJobSpec {
  const { owner, site, stagingClaim } = backup;
  const secret = bucketJobName(owner);
  const option = (name: string): string => `RCLONE_CONFIG_${remote.toUpperCase()}_${name}`;
  const variables = {
    HOME: "/tmp",
    SERIES: "bucket",
    BUCKETS: backup.buckets,
    SPARE_PERCENT: String(stagingClaim === undefined ? nodeSparePercent : 0),
    SPACE_FIX: backup.spaceFix,
    RCLONE_CONFIG: "/dev/null",
    [option("TYPE")]: "s3",
    [option("PROVIDER")]: "SeaweedFS",
    [option("ENDPOINT")]: backup.endpoint,
  };
  const scratch = { name: "tmp", mountPath: "/tmp" };
  const common = { resources: resourcesOf(jobs.volumeBackup), securityContext: unprivileged };
  // All jobs run on one node, which has the claim attached.
  const besideServer = {
    topologyKey: "kubernetes.io/hostname",
    labelSelector: { matchLabels: backup.serverLabels },
  };
  const pod = {
    nodeSelector: onSite(site),
    affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [besideServer] } },
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    securityContext: nonRootPod(user, {
      runAsGroup: user,
      fsGroup: user,
      fsGroupChangePolicy: "OnRootMismatch",
    }),
    initContainers: [
      {
        name: "rclone",
        image: images.rclone,
        command: [...copyProgram("rclone")],
        ...common,
        volumeMounts: [scratch],
      },
    ],
    containers: [
      {
        name: "restic",
        image: images.restic,
        command: ["/bin/sh", "-c", bucketBackupScript],
        env: [
          ...clientVariables(bucketRepository(owner), site, secret),
          ...Object.entries(variables).map(([name, value]) => ({ name, value })),
          ...["ACCESS_KEY_ID", "SECRET_ACCESS_KEY"].map((name) => ({
            name: option(name),
            valueFrom: { secretKeyRef: { name: secret, key: `AWS_${name}` } },
          })),
        ],
        ...common,
        volumeMounts: [scratch, { name: "staging", mountPath: stagingDirectory }],
      },
    ],
    volumes: [
      { name: scratch.name, emptyDir: {} },
      stagingClaim === undefined
        ? { name: "staging", emptyDir: {} }
        : { name: "staging", persistentVolumeClaim: { claimName: stagingClaim } },
    ],
  };
  return snapshotJob(spreadCron(backup.cron, owner), pod, backupLabel, backupDeadlineSeconds);
}
