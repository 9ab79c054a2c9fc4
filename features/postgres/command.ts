import { exitCodes, UsageError } from "../../cli/base/command/exitCodes";
import type { FeatureCommand } from "../../cli/stack/featureCommand";
import { confirm } from "../../cli/base/terminal/confirm";
import { kubeconfigFiles } from "../../cli/stack/cluster/kubeconfigFiles";
import { ensureTools } from "../../cli/base/tools/ensureTools";
import { maximumTime, parseTime } from "../../cli/base/time";
import { settingOf } from "../../config/backups/destination";
import type { BucketSettings } from "../../config/bucketSchema";
import { dnsLabel } from "../../config/formats";
import { messageOf } from "../../config/messageOf";
import { formatValue } from "../../config/problem";
import { storeName, storeSpec } from "./backups";
import { backUp } from "./baseBackup";
import { type Cluster, clustersOf } from "./clusters";
import { majorVersionOf } from "./databases";
import { archiveNow } from "./recovery";
import { restore } from "./restore";
import type { Postgres } from "./schema";
import { Session } from "./session";

const usage =
  "hybrid postgres backup, or hybrid postgres restore <moment>|latest [<app>…] [--from <prefix>] [--image <image>]";

/** @returns undefined for the end of the backups: `latest`, or today */
function momentOf(text = ""): Date | undefined {
  const time = parseTime(text || " ", "moment");
  if (!(time instanceof Date)) throw new UsageError(time.problem);
  if (time.getTime() <= Date.now()) return time;
  if (time === maximumTime || text === new Date().toISOString().slice(0, 10)) return undefined;
  throw new UsageError(
    `moment: expected one in the past, got ${time.toISOString()}. Fix: check the zone, or write 'latest'`,
  );
}

/** The clusters with only the databases of these applications; of all, if none is named. */
function selected(clusters: readonly Cluster[], apps: readonly string[]): readonly Cluster[] {
  const known = clusters.flatMap(({ databases }) => databases.map(({ app }) => app));
  const other = apps.find((app) => !known.includes(app));
  if (other !== undefined || known.length === 0) {
    throw new UsageError(
      `app: expected one with a database (${known.join(", ") || "none"}), got ${formatValue(other)}. Fix: correct the name, or deploy it with 'database' first`,
    );
  }
  const isChosen = ({ app }: { readonly app: string }) => apps.length === 0 || apps.includes(app);
  return clusters
    .map((cluster) => ({ ...cluster, databases: cluster.databases.filter(isChosen) }))
    .filter(({ databases }) => databases.length > 0);
}

function restoreRequest(
  args: readonly string[],
  clusters: readonly Cluster[],
  bucket: BucketSettings,
) {
  const [moment, ...apps] = args.filter((one) => !/^(from|image)=/.test(one));
  const option = (key: string) =>
    args.find((one) => one.startsWith(`${key}=`))?.slice(key.length + 1);
  const [prefix, image] = [option("from") ?? bucket.prefix, option("image")];
  if (image !== undefined && majorVersionOf(image) === undefined) {
    throw new UsageError(
      `image: expected a tag that begins with a version of PostgreSQL, got ${formatValue(image)}. Fix: name the image that the cluster had before its upgrade`,
    );
  }
  if (!prefix.split("/").every((part) => dnsLabel.safeParse(part).success)) {
    throw new UsageError(
      `from: expected a folder of the bucket, got ${formatValue(prefix)}. Fix: name the former hybrid:postgres.backup.prefix, or <prefix>/postgres of hybrid:backup`,
    );
  }
  return {
    source: { bucket: { ...bucket, prefix }, time: momentOf(moment), image },
    chosen: selected(clusters, apps),
  };
}

/** KUBECONFIG may be that of another stack, whose databases would get the data of this one. @throws UsageError */
async function requireOwnCluster(session: Session, bucket: BucketSettings, stack: string) {
  const expected = storeSpec(bucket).configuration.destinationPath;
  const get = ["get", `objectstores.barmancloud.cnpg.io/${storeName}`];
  const found = await session
    .kubectl([...get, "-o=jsonpath={.spec.configuration.destinationPath}"])
    .catch((error: unknown) => {
      if (/NotFound|have a resource type/.test(messageOf(error))) return "no bucket";
      throw error;
    });
  if (found === expected) return;
  throw new UsageError(
    `${settingOf(bucket, "postgres.backup")}: expected a cluster that backs up to ${expected}, got one that uses ${found}. Fix: run 'hybrid up' if you have changed the section; otherwise unset KUBECONFIG; hybrid credentials --stack ${stack}`,
  );
}

const command: FeatureCommand<Postgres> = async ({ own, settings, stack, args, interruption }) => {
  const [verb, ...rest] = args;
  if (verb !== "restore" && (verb !== "backup" || rest.length > 0)) {
    throw new UsageError(
      `postgres: expected a command, got ${formatValue(args.join(" "))}. Fix: ${usage}`,
    );
  }
  const { backup } = own;
  if (backup === undefined) {
    throw new UsageError(
      "backup: is not set. Fix: set a bucket in hybrid:backup, and run 'hybrid up'",
    );
  }
  const clusters = clustersOf(own, settings);
  const request = verb === "restore" ? restoreRequest(rest, clusters, backup) : undefined;
  await ensureTools(["kubectl"], interruption);
  const kubeconfig = kubeconfigFiles();
  console.log(`using the cluster of ${kubeconfig}`);
  const session = new Session(kubeconfig, interruption);
  await requireOwnCluster(session, backup, stack);
  if (request === undefined) {
    for (const cluster of clusters) await backUp(session, cluster);
    return exitCodes.success;
  }
  const { source, chosen } = request;
  const apps = chosen.flatMap(({ databases }) => databases.map(({ app }) => app)).join(", ");
  const moment = source.time?.toISOString() ?? "the end of the backups";
  const question = `Set the data of ${apps} back to ${moment}? The current databases stay under other names.`;
  if (!(await confirm(question, interruption))) {
    console.log("nothing was changed");
    return exitCodes.failure;
  }
  for (const cluster of chosen) {
    if (source.bucket.prefix === backup.prefix) await archiveNow(session, cluster);
    await restore(session, cluster, own, source);
  }
  return exitCodes.success;
};

export default command;
