import { backupFolder, backupPrefix } from "../../../config/model/backups/destination";
import type { BucketSettings } from "../../../config/sections/bucket";
import { deriveKey } from "../../../base/secrets/derive";
import { seedIn } from "../../../config/deployed/state/seed";
import { UnavailableError } from "../../base/unavailableError";
import type { StackContext } from "../context";
import { RcloneError } from "./bucket";

/* An empty file in the folder of `hybrid:backup` names the cluster that writes there, because two can have one name. */

const markerStart = "cluster-";

export const isMarker = (name: string): boolean => name.startsWith(markerStart);

export const markerOf = (seed: string): string =>
  markerStart + deriveKey(seed, "backups", "owner").toString("hex", 0, 8);

/** The name of this cluster's file; undefined until a deployment has created the seed. */
export async function ownMarker({
  state,
}: Pick<StackContext, "state">): Promise<string | undefined> {
  const seed = seedIn((await state.decrypted()).deployment.resources);
  return seed && markerOf(seed);
}

/** The folder of the cluster; undefined without `hybrid:backup`. */
export function clusterFolder({
  settings,
}: Pick<StackContext, "settings">): BucketSettings | undefined {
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

/** Names the setting of `hybrid:backup` that explains a failure. */
const explained =
  ({ bucket, endpoint }: BucketSettings) =>
  (error: unknown): never => {
    if (!(error instanceof RcloneError)) throw error;
    const place = `${bucket} at ${endpoint}`;
    if (error.isMissing)
      throw new RefusedError(
        `${place} does not exist`,
        "create it, or correct hybrid:backup.bucket",
      );
    const message = `${place}: ${error.reason}`;
    const [, fix] = refusals.find(([pattern]) => pattern.test(error.reason)) ?? [];
    throw fix === undefined
      ? new UnavailableError(
          message,
          "check hybrid:backup.endpoint, and that this machine reaches it",
        )
      : new RefusedError(message, fix);
  };

/** The names in the folder. That of a subfolder ends with a slash. @throws UnavailableError */
export const namesInFolder = (
  context: Pick<StackContext, "bucket">,
  folder: BucketSettings,
): Promise<readonly string[]> => context.bucket.folder(folder).names().catch(explained(folder));

/** Marks the folder as that of this cluster, unless a cluster has done so. @throws UnavailableError */
export async function claimFolder(
  context: Pick<StackContext, "settings" | "state" | "bucket">,
  nameOfMarker = ownMarker,
): Promise<void> {
  const folder = clusterFolder(context);
  if (folder === undefined || (await namesInFolder(context, folder)).some(isMarker)) return;
  const marker = await nameOfMarker(context);
  if (marker === undefined) return;
  await context.bucket
    .folder(folder)
    .call("touch", marker, "--s3-no-head")
    .catch(explained(folder));
}
