import type { Backup } from "../../cli/backups/data/holder";
import { secretText } from "../../cli/stack/cluster/objects";
import type { StackContext } from "../../cli/stack/context";
import { FixableError } from "../../config/base/fixableError";
import { objectAt } from "../../config/base/json";
import type { Secret } from "../../config/base/kubernetes/kinds/builtIn";
import { Archive } from "./archive";
import { bucketSecret, folderOf } from "./backups";
import type { Cluster } from "./clusters";
import type { Source } from "./recovery";
import { pathOf } from "./session";
import { planTarget } from "./target";

/** Reads the bucket with the key of the cluster, so it needs no passphrase. */
export async function openArchive(
  context: Pick<StackContext, "cluster" | "bucket">,
  bucket: Source["bucket"],
  name: string,
): Promise<Archive> {
  const path = pathOf("v1", "secrets", bucketSecret.name);
  const secret: Secret = objectAt(await context.cluster.ask({ method: "GET", path }));
  const keys = {
    accessKeyId: secretText(secret, "accessKeyId"),
    secretKey: secretText(secret, "secretKey"),
  };
  return Archive.open(context.bucket.folder(bucket, { keys, isTransfer: true }), name);
}

/**
 * Plans a recovery in a cluster that runs.
 *
 * @param until by default, the end of the archive
 * @throws Error unless a base backup precedes that moment
 */
export async function planSource(
  context: Pick<StackContext, "cluster" | "bucket">,
  cluster: Cluster,
  { bucket, image = cluster.image }: Omit<Source, "target">,
  until: string | undefined,
): Promise<Source & Backup> {
  const name = folderOf({ ...cluster, image });
  const found = await planTarget(await openArchive(context, bucket, name), { until });
  const place = `${bucket.bucket}/${bucket.prefix}/${name}`;
  if (found?.target === undefined)
    throw new FixableError(
      `${place}: has no base backup`,
      "check the folder, or run 'hybrid postgres backup'",
    );
  if (until !== undefined && Date.parse(found.time) > Date.parse(until)) {
    throw new FixableError(
      `${place}: has no base backup before ${until}`,
      `choose ${found.time} or a later moment`,
    );
  }
  return { ...found, target: found.target, bucket, image };
}
