import { bucketHolder } from "../../../cli/backups/data/bucketHolder";
import type { BackupContext, Holder, HolderSearch } from "../../../cli/backups/data/holder";
import { nameOf } from "../../../cli/stack/cluster/objects";
import { FixableError } from "../../../base/fixableError";
import { bucketJobName } from "../../backups/model/buckets";
import { type User, usersIn } from "./access";
import { declaredBuckets } from "./declared";
import { namespace } from "./requests";
import { shellInServer } from "./server";

/** The buckets that SeaweedFS has now. A client can create one without Kubernetes. */
async function listedBuckets({ cluster }: BackupContext): Promise<readonly string[]> {
  const args = shellInServer("s3.bucket.list");
  const { code, stdout, stderr } = await cluster.kubectl(args, { readsOnly: true });
  // The exit code of `weed shell` does not show the errors of its commands.
  if (code !== 0 || stderr.includes("error:"))
    throw new FixableError(`SeaweedFS does not list them: ${stderr.trim()}`, "hybrid status");
  return stdout.match(/\S+(?=\s+size:)/g) ?? [];
}

async function findBuckets(context: BackupContext, owner?: string): Promise<readonly Holder[]> {
  const { settings, cluster } = context;
  const wanted = usersIn(settings).filter((user) => (owner ?? user.namespace) === user.namespace);
  if (settings.backup === undefined || wanted.length === 0) return [];
  const path = `/apis/batch/v1/namespaces/${namespace}/cronjobs`;
  const deployed = (await cluster.list(path)).map(nameOf);
  const users = wanted.filter((user) => deployed.includes(bucketJobName(user.namespace)));
  const hasPattern = (user: User): boolean => user.buckets.endsWith("*");
  const listed = users.some(hasPattern) ? await listedBuckets(context) : [];
  const holders = users.map(async (user) => {
    const own = { owner: user.namespace, namespace };
    if (!hasPattern(user)) return [bucketHolder(context, { ...own, bucket: user.buckets }, true)];
    const existing = listed.filter((name) => name.startsWith(user.buckets.slice(0, -1)));
    const names = new Set([...existing, ...(await declaredBuckets(context, user))]);
    return [...names].sort().map((bucket) => bucketHolder(context, { ...own, bucket }, false));
  });
  return (await Promise.all(holders)).flat();
}

const searches: readonly HolderSearch[] = [{ what: "buckets", find: findBuckets }];

export default searches;
