import { bucketFolder } from "../../../components/platform/bucketUpload";
import { backupFolder, backupPrefix } from "../../../config/backups/destination";
import type { BucketSettings } from "../../../config/bucketSchema";
import { deriveKey } from "../../../config/keys/derive";
import { readSeed } from "../../../config/keys/seed";
import { rcloneCodes } from "./rclone";
import type { CheckContext } from "../checkContext";
import { UnavailableError } from "../../base/unavailableError";
import { maskSecrets } from "../../base/terminal/printable";
import { requireSecret } from "../secrets";
import { withBucketAccess } from "./access";

/* An empty file in the folder of `hybrid:backup` names the cluster that writes there, because two can have one name. */

const markerStart = "cluster-";

export const isMarker = (name: string): boolean => name.startsWith(markerStart);

/** The name of this cluster's file; undefined until a deployment has created the seed. */
export async function ownMarker({ pulumi }: CheckContext): Promise<string | undefined> {
  const seed = await readSeed(pulumi);
  return seed && markerStart + deriveKey(seed, "backups", "owner").toString("hex", 0, 8);
}

/** The folder of the cluster; undefined without `hybrid:backup`. */
export function clusterFolder({ settings }: CheckContext): BucketSettings | undefined {
  const state = backupFolder(settings, "state");
  return state && { ...state, prefix: backupPrefix(settings) };
}

/** The S3 service has answered, and the settings are at fault. */
export class RefusedError extends UnavailableError {}

const refusals = [
  [
    /x509|certificate/i,
    "check hybrid:backup.endpoint. For a private root, set hybrid:backup.caFile",
  ],
  [/HTTP response to HTTPS client/, "begin hybrid:backup.endpoint with http://"],
  [
    /status ?code: (301|40[013])\b/i,
    "check hybrid:backup.endpoint and region, hybrid:backupAccessKeyId and hybrid:backupSecretKey",
  ],
] as const;

/** @returns the output of rclone @throws UnavailableError */
async function rcloneIn(
  context: CheckContext,
  folder: BucketSettings,
  command: string,
  name = "",
): Promise<string> {
  const keys = {
    accessKeyId: await requireSecret(context, "backupAccessKeyId"),
    secretKey: await requireSecret(context, "backupSecretKey"),
  };
  const args = [
    command,
    `${bucketFolder(folder)}/${name}`,
    "--s3-no-check-bucket",
    "--s3-no-head",
    "--contimeout=10s",
    "--retries=1",
    "--low-level-retries=2",
    "--log-level=ERROR",
  ];
  const { code, stdout, stderr } = await withBucketAccess(folder, keys, (variables) =>
    context.run("rclone", args, { variables }),
  );
  if (code === 0) return stdout;
  const place = `${folder.bucket} at ${folder.endpoint}`;
  if (code === rcloneCodes.directoryNotFound) {
    throw new RefusedError(`${place} does not exist`, "create it, or correct hybrid:backup.bucket");
  }
  // An error of S3 can have several lines.
  const reason = stderr.split(/^\d{4}\/[\d/]+ [\d:]+ /m).at(-1) ?? "";
  const message = `${place}: ${maskSecrets(reason.replaceAll(/\s+/g, " ").trim(), Object.values(keys))}`;
  const [, fix] = refusals.find(([pattern]) => pattern.test(reason)) ?? [];
  if (fix !== undefined) throw new RefusedError(message, fix);
  throw new UnavailableError(
    message,
    "check hybrid:backup.endpoint, and that this machine reaches it",
  );
}

/** The names in the folder. That of a subfolder ends with a slash. @throws UnavailableError */
export const namesIn = async (
  context: CheckContext,
  folder: BucketSettings,
): Promise<readonly string[]> =>
  (await rcloneIn(context, folder, "lsf")).split("\n").filter((name) => name !== "");

/** Marks the folder as that of this cluster, unless a cluster has done so. @throws UnavailableError */
export async function claimFolder(context: CheckContext): Promise<void> {
  const folder = clusterFolder(context);
  if (folder === undefined || (await namesIn(context, folder)).some(isMarker)) return;
  const marker = await ownMarker(context);
  if (marker !== undefined) await rcloneIn(context, folder, "touch", marker);
}
