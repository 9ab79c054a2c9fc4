import { z } from "zod";
import { bucketFolder, bucketVariables } from "../../../components/platform/bucketUpload";
import { rcloneCodes } from "../../backup/rclone";
import { maximumAgeHours } from "../backupAge";
import { type BackupJob, backupJobs } from "../backupJobs";
import { type Check, type Finding, ok, problem, unknown } from "../check";
import { type CheckContext, UnavailableError } from "../checkContext";
import { requireSecret } from "../secrets";

const filesSchema = z.array(z.object({ Size: z.number(), ModTime: z.string() }));

/** The backups in the bucket. Their times are those of the S3 service. @throws UnavailableError */
async function listBackups(
  context: CheckContext,
  { settings, pattern }: BackupJob,
): Promise<z.infer<typeof filesSchema>> {
  const folder = bucketFolder(settings);
  const variables = bucketVariables(settings, {
    accessKeyId: await requireSecret(context, "backupAccessKeyId"),
    secretKey: await requireSecret(context, "backupSecretKey"),
  });
  const args = ["lsjson", "--files-only", "--use-server-modtime", "--include", pattern, folder];
  const { code, stdout, stderr } = await context.run(
    "rclone",
    [
      ...args,
      ...(pattern.includes("/") ? ["--recursive"] : []),
      "--retries=1",
      "--low-level-retries=2",
      "--log-level=ERROR",
    ],
    variables,
  );
  if (code === rcloneCodes.directoryNotFound) return [];
  if (code === 0) return filesSchema.parse(JSON.parse(stdout));
  const reason = stderr.trim().split("\n").at(-1) ?? "";
  throw new UnavailableError(
    `${settings.bucket} at ${settings.endpoint} cannot be listed: ${reason}`,
    "check the endpoint, hybrid:backupAccessKeyId and hybrid:backupSecretKey",
  );
}

async function checkAge(context: CheckContext, job: BackupJob): Promise<Finding> {
  const { name, settings, command } = job;
  const subject = `${name} in ${settings.bucket}/${settings.prefix}`;
  const limit = maximumAgeHours(settings.cron, context.now);
  if (limit === undefined) {
    const fix = "set cron to five fields that match a date, in UTC, such as '23 3 * * *'";
    return problem(subject, `the schedule never runs, got '${settings.cron}'`, fix);
  }
  const newest = (await listBackups(context, job))
    .filter(({ Size }) => Size > 0)
    .map(({ ModTime }) => Date.parse(ModTime))
    .reduce((one, other) => Math.max(one, other), Number.NEGATIVE_INFINITY);
  if (newest === Number.NEGATIVE_INFINITY) {
    return (await context.outputs())["kubeconfig"] === undefined
      ? ok(subject, "no backup, because the cluster is not deployed yet")
      : problem(subject, "no backup", command);
  }
  const ageHours = (context.now.getTime() - newest) / 3_600_000;
  const seen = `the newest backup is ${ageHours.toFixed(1)} hours old, maximum ${limit.toFixed(0)}`;
  return ageHours <= limit ? ok(subject, seen) : problem(subject, seen, command);
}

/** Data for which the stack file configures no backups. */
function missingJobs({ settings }: CheckContext): readonly Finding[] {
  const { cluster, dns, vault, features = [] } = settings;
  const missing = [
    ...(cluster.etcd.snapshots === undefined ? ["cluster.etcd.snapshots"] : []),
    ...(dns.zones.length > 0 && dns.backup === undefined ? ["dns.backup"] : []),
    ...(vault.storage.backend === "raft" && vault.snapshots === undefined && !vault.external
      ? ["vault.snapshots"]
      : []),
    ...features
      .flatMap(({ plan }) => plan.backups ?? [])
      .flatMap(({ path, bucket }) => (bucket === undefined ? [path] : [])),
  ];
  return [...new Set(missing)].map((key) =>
    problem(key, "is not set, so there are no backups", `set a bucket in hybrid:${key}`),
  );
}

/** Checks that the buckets have recent backups of etcd, the DNS database, Vault and the features. */
export const backups: Check = {
  name: "copies",
  run: async (context) => {
    const findings = backupJobs(context.settings).map((job) =>
      checkAge(context, job).catch((error: unknown) => {
        if (error instanceof UnavailableError) return unknown(job.name, error.message, error.fix);
        throw error;
      }),
    );
    return [...missingJobs(context), ...(await Promise.all(findings))];
  },
};
