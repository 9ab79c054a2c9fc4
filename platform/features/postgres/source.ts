import type { Backup } from "../../../cli/backups/data/holder";
import type { FolderOptions } from "../../../cli/stack/bucket/bucket";
import { secretText } from "../../../cli/stack/cluster/objects";
import type { StackContext } from "../../../cli/stack/context";
import { FixableError } from "../../../base/fixableError";
import { objectAt, textAt } from "../../../base/json";
import type { Secret } from "../../../base/kubernetes/kinds/builtIn";
import { archiveKeySecret } from "../../backups/model/archive";
import { testedFile } from "../../../migrations/backups/clearArchive";
import { Archive } from "./archive";
import { bucketSecret, folderOf } from "./backups";
import type { Cluster } from "./clusters";
import type { Source } from "./recovery";
import { pathOf } from "./session";
import { planTarget } from "./target";

type ArchiveContext = Pick<StackContext, "cluster" | "bucket">;

const readSecret = async ({ cluster }: ArchiveContext, name: string): Promise<Secret> =>
  objectAt(await cluster.ask({ method: "GET", path: pathOf("v1", "secrets", name) }));

/** With the key of the cluster, so it needs no passphrase. */
async function folderOptions(context: ArchiveContext): Promise<FolderOptions> {
  const secret = await readSecret(context, bucketSecret.name);
  const keys = {
    accessKeyId: secretText(secret, "accessKeyId"),
    secretKey: secretText(secret, "secretKey"),
  };
  return { keys, isTransfer: true };
}

export async function openArchive(
  context: ArchiveContext,
  bucket: Source["bucket"],
  name: string,
): Promise<Archive> {
  const options = await folderOptions(context);
  const key = async (): Promise<string> =>
    secretText(await readSecret(context, archiveKeySecret.name), archiveKeySecret.key);
  return Archive.open(
    context.bucket.folder(bucket, options),
    context.bucket.decrypted(bucket, key, options),
    name,
  );
}

export interface PlannedSource extends Source, Backup {
  readonly target: Source["target"];
  readonly archive: Archive;
}

/** Lets the unencrypted files of an archive expire, if a test has just restored from an encrypted base backup. */
export async function recordTest(
  context: ArchiveContext,
  { archive, bucket, target }: PlannedSource,
): Promise<void> {
  const base = textAt(target, "backupID");
  if (!archive.hasClearData || !archive.isEncrypted(`base/${base}/data.tar.gz`)) return;
  const folder = context.bucket.folder(bucket, await folderOptions(context));
  await folder.write(`${archive.name}/${testedFile}`, Buffer.from(`${base}\n`));
}

/**
 * Plans a recovery in a cluster that runs.
 *
 * @param until by default, the end of the archive
 * @throws Error unless a base backup precedes that moment
 */
export async function planSource(
  context: ArchiveContext,
  cluster: Cluster,
  { bucket, image = cluster.image }: Omit<Source, "target">,
  until: string | undefined,
): Promise<PlannedSource> {
  const name = folderOf({ ...cluster, image });
  const archive = await openArchive(context, bucket, name);
  const found = await planTarget(archive, { until });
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
  return { ...found, target: found.target, bucket, image, archive };
}
