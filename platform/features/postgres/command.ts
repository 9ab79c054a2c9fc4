import { exitCodes, UsageError } from "../../../cli/base/command/exitCodes";
import type { FeatureInvocation } from "../../../cli/stack/featureCommand";
import { maximumTime, parseTime } from "../../../cli/base/time";
import { settingOf } from "../../../config/sections/backup";
import type { BucketSettings } from "../../../config/sections/bucket";
import { dnsLabel } from "../../../config/sections/values/formats";
import type { ObjectStore } from "../../../base/kubernetes/kinds/cloudNativePg";
import { formatValue } from "../../../config/problems/problem";
import { barmanApi, destinationOf, storeName } from "./backups";
import { backUp } from "./baseBackup";
import { type Cluster, clustersOf } from "./clusters";
import { majorVersionOf } from "./databases";
import { archiveNow, type Source } from "./recovery";
import { restore } from "./restore";
import type { Postgres } from "./schema";
import { pathOf, Session } from "./session";
import { planSource } from "./source";

type Invocation = FeatureInvocation<Postgres>;
type RestoreInvocation = FeatureInvocation<
  Postgres,
  Readonly<Record<"from" | "image", string | undefined>>
>;

/** @returns undefined for the end of the backups: `latest`, or today */
function timeOf(text: string, now: Date): Date | undefined {
  const time = parseTime(text || " ", "moment");
  if (!(time instanceof Date)) throw new UsageError(time.problem);
  if (time <= now) return time;
  if (time === maximumTime || text === now.toISOString().slice(0, 10)) return undefined;
  throw new UsageError(
    `moment: expected one in the past, got ${time.toISOString()}`,
    "check the zone, or write 'latest'",
  );
}

/** The clusters with only the databases of these applications; of all, if none is named. */
function selected(clusters: readonly Cluster[], apps: readonly string[]): readonly Cluster[] {
  const known = clusters.flatMap(({ databases }) => databases.map(({ app }) => app));
  const other = apps.find((app) => !known.includes(app));
  if (other !== undefined || known.length === 0) {
    throw new UsageError(
      `app: expected one with a database (${known.join(", ") || "none"}), got ${formatValue(other)}`,
      "correct the name, or deploy it with 'database' first",
    );
  }
  const isChosen = ({ app }: { readonly app: string }) => apps.length === 0 || apps.includes(app);
  return clusters
    .map((cluster) => ({ ...cluster, databases: cluster.databases.filter(isChosen) }))
    .filter(({ databases }) => databases.length > 0);
}

function sourceOf({ options }: RestoreInvocation, bucket: BucketSettings): Omit<Source, "target"> {
  const { from: prefix = bucket.prefix, image } = options;
  if (image !== undefined && majorVersionOf(image) === undefined) {
    throw new UsageError(
      `image: expected a tag that begins with a version of PostgreSQL, got ${formatValue(image)}`,
      "name the image that the cluster had before its upgrade",
    );
  }
  if (!prefix.split("/").every((part) => dnsLabel.safeParse(part).success)) {
    throw new UsageError(
      `from: expected a folder of the bucket, got ${formatValue(prefix)}`,
      "name the former hybrid:postgres.backup.prefix, or <prefix>/postgres of hybrid:backup",
    );
  }
  return { bucket: { ...bucket, prefix }, image };
}

function bucketOf({ backup }: Postgres): BucketSettings {
  if (backup !== undefined) return backup;
  throw new UsageError("backup: is not set", "set a bucket in hybrid:backup, and run 'hybrid up'");
}

/** @throws UsageError in another stack's cluster, or in one whose archive is not that of the stack file */
async function openSession(invocation: Invocation, bucket: BucketSettings): Promise<Session> {
  await invocation.cluster.announce();
  const expected = destinationOf(bucket);
  const store: ObjectStore | undefined = await invocation.cluster.find(
    pathOf(barmanApi, "objectstores", storeName),
  );
  const found = (store?.spec?.configuration?.destinationPath ?? "") || "no bucket";
  if (found === expected) return new Session(invocation, invocation.terminal.print);
  throw new UsageError(
    `${settingOf(bucket, "postgres.backup")}: expected a cluster that backs up to ${expected}, got one that uses ${found}`,
    `hybrid up --stack ${invocation.stack}`,
  );
}

export async function backUpDatabases(invocation: Invocation): Promise<number> {
  const { own, settings } = invocation;
  const session = await openSession(invocation, bucketOf(own));
  for (const cluster of clustersOf(own, settings)) await backUp(session, cluster);
  return exitCodes.success;
}

export async function restoreDatabases(invocation: RestoreInvocation): Promise<number> {
  const { own, settings, args, terminal } = invocation;
  const bucket = bucketOf(own);
  const source = sourceOf(invocation, bucket);
  const until = timeOf(args[0] ?? "", invocation.now)?.toISOString();
  const chosen = selected(clustersOf(own, settings), args.slice(1));
  const session = await openSession(invocation, bucket);
  await invocation.prepare({ tools: ["rclone"] });
  const plans = [];
  for (const cluster of chosen) {
    if (source.bucket.prefix === bucket.prefix) await archiveNow(session, cluster);
    const planned = await planSource(invocation, cluster, source, until);
    const apps = cluster.databases.map(({ app }) => app).join(", ");
    const { time, gap } = planned;
    const end = gap ? `, without its later rows (${gap})` : ", the end of its backups";
    plans.push({ cluster, planned, text: `of ${apps} to ${time}${time === until ? "" : end}` });
  }
  const question = `Restore the data ${plans.map(({ text }) => text).join(", and ")}? The current databases stay under other names.`;
  if (!(await terminal.confirm(question))) {
    terminal.print("nothing was changed");
    return exitCodes.failure;
  }
  for (const { cluster, planned } of plans) await restore(session, cluster, own, planned);
  return exitCodes.success;
}
