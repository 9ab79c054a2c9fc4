// @lazyImports
import type * as k8s from "@pulumi/kubernetes";
import { jobs } from "../../../catalog/containers";
import { images } from "../../../catalog/images";
import { resourcesOf } from "../../../catalog/values";
import { isStopped } from "../model/stopped";
import { backupDeadlineSeconds, spreadCron } from "../../backups/model/schedule";
import { withBackupUser } from "../../backups/model/databaseServers";
import type { BucketSettings } from "../../../config/sections/bucket";
import { withoutEmptyValues } from "../../../base/kubernetes/emptyValues";
import type { App } from "../model/apps";
import { clientVariables } from "../../backups/components/client";
import { backupLabel } from "../../backups/components/names";
import { snapshotJob } from "../../../components/shared/uploads/snapshotJob";
import { unprivileged } from "../../../components/shared/workloads/unprivileged";
import { affinityOf, chosenNodes } from "./nodes";
import { runsAs } from "./pod";
import { manualRestoreScript } from "./backupScripts";
import { backupScript, volumeDirectory } from "../../backups/components/snapshotScripts";
import { copySteps } from "./consistentCopies";
import { labelsOf } from "./appNames";
import { volumeName } from "../model/names";

type PodSpec = k8s.types.input.core.v1.PodSpec;
type CronJobSpec = k8s.types.input.batch.v1.CronJobSpec;

/** Paths of the volumes that have a backup. */
export const backedUpPaths = ({ volumes, skipBackup = [] }: App): readonly string[] =>
  Object.keys(volumes).filter((path) => !skipBackup.includes(path));

function podSpec(app: App, script: string, isReadOnly: boolean): PodSpec {
  const { name, user, site } = withBackupUser(app);
  const claims = backedUpPaths(app).map(volumeName);
  // No claim has two hyphens in a row.
  const scratch = claims.includes("tmp") ? "tmp--job" : "tmp";
  // Root needs its capabilities to read and restore the files of other users.
  const securityContext = user === 0 ? { ...unprivileged, capabilities: {} } : unprivileged;
  const common = { resources: resourcesOf(jobs.volumeBackup), securityContext };
  const temporary = { name: scratch, mountPath: "/tmp" };
  const copies = isReadOnly ? copySteps(app, backedUpPaths(app), common, temporary) : undefined;
  return withoutEmptyValues({
    ...chosenNodes(app),
    ...copies?.pod,
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    securityContext: {
      runAsNonRoot: user !== 0,
      ...runsAs(withBackupUser(app)),
      seccompProfile: { type: "RuntimeDefault" },
    },
    containers: [
      {
        name: "restic",
        image: images.restic,
        command: ["/bin/sh", "-c", script],
        env: [
          ...clientVariables(name, site),
          { name: "HOME", value: "/tmp" },
          ...(isReadOnly
            ? []
            : [
                { name: "SNAPSHOT", value: "latest" },
                { name: "OVERWRITE", value: "never" },
              ]),
        ],
        ...common,
        volumeMounts: [
          temporary,
          ...(copies ? [copies.mount] : []),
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
      ...(copies?.volumes ?? []),
      ...claims.map((claim) => ({ name: claim, persistentVolumeClaim: { claimName: claim } })),
    ],
  });
}

/** The nightly backup of the volumes of an application. */
export function backupJob(app: App, settings: BucketSettings): CronJobSpec {
  const spec = podSpec(app, backupScript(), true);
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
  // A restore suspends it until the files are complete, which no deployment may undo.
  const { suspend: _suspend, ...job } = snapshotJob(
    spreadCron(settings.cron, app.name),
    { ...spec, affinity },
    backupLabel,
    backupDeadlineSeconds,
  );
  return job;
}

/** The template of a restore, which never starts by itself. */
export function restoreJob(app: App, settings: BucketSettings): CronJobSpec {
  const spec = podSpec(app, manualRestoreScript, false);
  const job = snapshotJob(
    settings.cron,
    { ...spec, affinity: affinityOf(app) },
    backupLabel,
    backupDeadlineSeconds,
  );
  return { ...job, suspend: true };
}
