import {
  bucketCompareScript,
  bucketPath,
  bucketRestoreScript,
  bucketSaveScript,
  bucketTestScript,
  bucketVerifyScript,
} from "../../../platform/backups/components/buckets/scripts";
import { bucketJobName } from "../../../platform/backups/model/buckets";
import { objectAt } from "../../../base/json";
import type { CronJob } from "../../../base/kubernetes/kinds/builtIn";
import { printable } from "../../base/terminal/printable";
import { Application } from "../../stack/cluster/application";
import { claimsOfCronJob } from "../../stack/cluster/cronJob";
import { runStep } from "../../stack/cluster/job";
import { bucketFix } from "../volumes/snapshots";
import type { BackupContext, Holder, Log, PreparedRestore, RestoreRequest } from "./holder";
import { anotherBackup, listSeries, saveForUndo } from "./series";

export interface OwnBucket {
  /** The namespace that uses it. */
  readonly owner: string;
  readonly bucket: string;
  /** The namespace of the server, which has the CronJob of the owner. */
  readonly namespace: string;
}

/** Describes the results of `bucketCompareScript`. */
const newerObjects = (bucket: string, lines: readonly string[]): readonly string[] =>
  lines
    .filter((line) => line !== "newer 0")
    .map((line) =>
      printable(line)
        .replace(/^newer /, `  bucket ${bucket}, objects written since the backup: `)
        .replace(/^object /, "    written  "),
    );

async function prepareRestore(
  app: Application,
  template: CronJob,
  { owner, bucket }: OwnBucket,
  { backup, isAfterLoss, isContinued }: RestoreRequest,
): Promise<PreparedRestore> {
  const variables = { BUCKET: bucket, SNAPSHOT: backup.id, SINCE: backup.time };
  const target = { template, variables };
  if (!isAfterLoss && !isContinued)
    await runStep(app, {
      ...target,
      kind: "verification",
      sizeBytes: backup.sizeBytes,
      title: `verifying the backup of the bucket ${bucket}`,
      script: bucketVerifyScript,
      fix: anotherBackup(owner),
      givesUp: true,
    });
  return {
    compare: async () =>
      newerObjects(
        bucket,
        await runStep(app, {
          ...target,
          title: "looking for newer objects",
          script: bucketCompareScript,
          fix: "'hybrid status' shows whether SeaweedFS runs",
          results: /^(newer|object) /,
        }),
      ),
    save: () =>
      saveForUndo(app, "bucket", {
        ...target,
        title: "saving the current objects",
        script: bucketSaveScript,
        fix: bucketFix,
      }),
    write: async (replaces, restoreId) => {
      await runStep(app, {
        template,
        kind: "write",
        targets: [`bucket/${bucket}`],
        restoreId,
        variables: { ...variables, OVERWRITE: replaces && !isAfterLoss ? "always" : "never" },
        title: `restoring the bucket ${bucket}`,
        script: bucketRestoreScript,
        fix: "if the bucket is read-only, raise hybrid:buckets.sizeGiB, or hybrid:selfService.bucketGiB for a tenant",
      });
    },
  };
}

/** One of the cluster's own buckets. The CronJob of its owner is the template of all Jobs. */
export function bucketHolder(context: BackupContext, own: OwnBucket, isOnly: boolean): Holder {
  const { owner, bucket, namespace } = own;
  const app = (log: Log) => new Application(context, namespace, log);
  const path = `/apis/batch/v1/namespaces/${namespace}/cronjobs/${bucketJobName(owner)}`;
  const template = (): Promise<CronJob> =>
    context.cluster.ask({ method: "GET", path }).then(objectAt);
  return {
    owner,
    kind: "bucket",
    ...(!isOnly && { name: bucket }),
    sharedAs: path,
    cronJob: path,
    list: async (log) =>
      listSeries(app(log), { template: await template() }, "bucket", bucketPath(bucket)),
    backUp: async (log) => {
      await runStep(app(log), {
        template: await template(),
        title: isOnly ? "backing up the bucket" : "backing up the buckets",
        kind: "backup",
        fix: bucketFix,
        givesUp: true,
      });
    },
    // A staging claim has the size of all buckets.
    testNeeds: async ({ sizeBytes = 0 }) =>
      claimsOfCronJob(await template()).length > 0
        ? []
        : { memoryMiB: 0, storageClass: "", sizeBytes },
    test: async (backup, log) => {
      await runStep(app(log), {
        template: await template(),
        variables: { BUCKET: bucket, SNAPSHOT: backup.id },
        title: `restoring the bucket ${bucket} into a scratch directory`,
        script: bucketTestScript,
        fix: anotherBackup(owner),
        givesUp: true,
      });
    },
    prepareRestore: async (request) =>
      prepareRestore(app(request.log), await template(), own, request),
  };
}
