import type * as k8s from "@pulumi/kubernetes";
import { jobs } from "../../catalog/containers";
import { images } from "../../catalog/images";
import { resourcesOf } from "../../catalog/values";
import { isStopped } from "../../config/apps/stopped";
import type { BucketSettings } from "../../config/bucketSchema";
import type { App } from "../../config/planning/apps";
import { bucketSecretKeys } from "../platform/bucketUpload";
import { snapshotJob } from "../platform/snapshotJob";
import { unprivileged } from "../platform/unprivileged";
import { affinityOf, chosenNodes } from "./nodes";
import { runsAs } from "./pod";
import { backupScript, restoreScript, volumeDirectory } from "./backupScripts";
import type { Route } from "./declarations";
import { labelsOf, volumeName } from "./names";
import { backendRules, dnsRulesFor } from "./network";
import { routesFor } from "./routes";

type PodSpec = k8s.types.input.core.v1.PodSpec;
type CronJobSpec = k8s.types.input.batch.v1.CronJobSpec;

/** Secret with the keys of the bucket and the password of the backups. */
export const backupSecret = { name: "backup", password: "password" } as const;
/** Label of the pods that connect to the bucket. */
export const backupLabel = { "hybrid.cluster/volume-backup": "true" } as const;

/** The first upload of a large volume from home takes hours. */
const deadlineSeconds = 23 * 3_600;

/** Paths of the volumes that have a backup. */
export const backedUpPaths = ({ volumes, skipBackup = [] }: App): readonly string[] =>
  Object.keys(volumes).filter((path) => !skipBackup.includes(path));

function podSpec(
  app: App,
  { bucket, endpoint, region, prefix }: BucketSettings,
  script: string,
  isReadOnly: boolean,
): PodSpec {
  const { name, user } = app;
  const fromSecret = (variable: string, key: string) => ({
    name: variable,
    valueFrom: { secretKeyRef: { name: backupSecret.name, key } },
  });
  const claims = backedUpPaths(app).map(volumeName);
  // No claim has two hyphens in a row.
  const scratch = claims.includes("tmp") ? "tmp--job" : "tmp";
  return {
    ...chosenNodes(app),
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    securityContext: {
      runAsNonRoot: user !== 0,
      ...runsAs(app),
      seccompProfile: { type: "RuntimeDefault" },
    },
    containers: [
      {
        name: "restic",
        image: images.restic,
        command: ["/bin/sh", "-c", script],
        env: [
          {
            name: "RESTIC_REPOSITORY",
            value: `s3:${endpoint.replace(/\/$/, "")}/${bucket}/${prefix}/${name}`,
          },
          { name: "AWS_DEFAULT_REGION", value: region },
          { name: "HOME", value: "/tmp" },
          ...(isReadOnly
            ? []
            : [
                { name: "SNAPSHOT", value: "latest" },
                { name: "OVERWRITE", value: "never" },
              ]),
          fromSecret("RESTIC_PASSWORD", backupSecret.password),
          fromSecret("AWS_ACCESS_KEY_ID", bucketSecretKeys.accessKeyId),
          fromSecret("AWS_SECRET_ACCESS_KEY", bucketSecretKeys.secretKey),
        ],
        resources: resourcesOf(jobs.volumeBackup),
        // Root needs its capabilities to read and restore the files of other users.
        securityContext: user === 0 ? { ...unprivileged, capabilities: {} } : unprivileged,
        volumeMounts: [
          { name: scratch, mountPath: "/tmp" },
          ...claims.map((claim) => ({
            name: claim,
            mountPath: `${volumeDirectory}/${claim}`,
            readOnly: isReadOnly,
          })),
        ],
      },
    ],
    volumes: [
      { name: scratch, emptyDir: {} },
      ...claims.map((claim) => ({ name: claim, persistentVolumeClaim: { claimName: claim } })),
    ],
  };
}

/** The nightly backup of the volumes of an application. */
export function backupJob(app: App, settings: BucketSettings): CronJobSpec {
  const spec = podSpec(app, settings, backupScript(settings), true);
  // Only the node of the running pod can mount its volumes.
  const besideApp = {
    podAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [
        {
          topologyKey: "kubernetes.io/hostname",
          labelSelector: { matchLabels: labelsOf(app.name) },
        },
      ],
    },
  };
  const hasPod = app.schedule === undefined && !isStopped(app);
  const affinity = { ...affinityOf(app), ...(hasPod && besideApp) };
  return snapshotJob(settings.cron, { ...spec, affinity }, backupLabel, deadlineSeconds);
}

/** The template of a restore, which never starts by itself. */
export function restoreJob(app: App, settings: BucketSettings): CronJobSpec {
  const spec = podSpec(app, settings, restoreScript, false);
  const job = snapshotJob(
    settings.cron,
    { ...spec, affinity: affinityOf(app) },
    backupLabel,
    deadlineSeconds,
  );
  return { ...job, suspend: true };
}

/**
 * Lets the pods of a backup connect to the bucket, whatever the application itself may connect to.
 *
 * @param routes all routes of the Gateway; one of them can serve the bucket
 */
export function backupPolicy(
  { endpoint }: Pick<BucketSettings, "endpoint">,
  routes: readonly Route[] = [],
  { vpn, home }: Partial<Pick<App, "vpn" | "home">> = {},
) {
  const url = new URL(endpoint);
  const port = url.port || "443";
  return {
    endpointSelector: { matchLabels: backupLabel },
    egress: [
      {
        toEntities: ["world", "host", "remote-node"],
        toPorts: [{ ports: [{ port, protocol: "TCP" }] }],
      },
      // The namespace of a VPN resolves only Services. Not the bucket's name alone: musl stops at a refused name of
      // the search list.
      ...(vpn === undefined ? [] : dnsRulesFor(home, "*")),
      ...(port === "443" ? backendRules(routesFor([url.hostname], routes)) : []),
    ],
  };
}
