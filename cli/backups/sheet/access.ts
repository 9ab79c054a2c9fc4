import path from "node:path";
import { canonicalRoots } from "../../../config/model/network/trustedRoots";
import { messageOf } from "../../../base/messageOf";
import type { StackContext } from "../../stack/context";
import { stateBucketOf } from "../state/stackBucket";
import { isStoredSheetStale } from "./record";
import { type Sheet, sheetSources, storedSheet } from "./sheet";

/** A sheet that reaches the backups in another way than the stack file. */
export interface SheetAccess {
  readonly sheet: Sheet;
  /** The keys of `hybrid:backup` that differ. */
  readonly settings: Readonly<Record<string, string | undefined>>;
  /** The secrets that differ. */
  readonly secrets: Readonly<Record<string, string>>;
}

const bare = (endpoint = ""): string => endpoint.replace(/\/+$/, "");

const differing = <Value>(wanted: Record<string, Value>, own: Record<string, unknown>) =>
  Object.fromEntries(Object.entries(wanted).filter(([key, value]) => value !== own[key]));

/** The sheet in `keys/` wins if it works, unless the stack file has got another access since it was stored. */
export async function sheetAccess({
  directory,
  stack,
  open,
}: Pick<StackContext, "directory" | "stack" | "open">): Promise<SheetAccess | undefined> {
  const sheet = storedSheet(directory, stack);
  if (sheet?.bucket === undefined) return undefined;
  const context = open({ directory, stack });
  const own = await stateBucketOf(context).catch(() => undefined);
  if (own === undefined || (await isStoredSheetStale(context).catch(() => false))) return undefined;
  const written = {
    ...own.settings,
    endpoint: bare(own.settings.endpoint),
    prefix: path.posix.dirname(own.settings.prefix),
    ca: canonicalRoots(own.settings.ca),
  };
  const { bucket, prefix, accessKeyId = "", secretKey = "" } = sheet;
  const endpoint = bare(sheet.endpoint);
  // A typed sheet can lack the region and the roots, which the cluster still needs for the same server.
  const kept = endpoint === written.endpoint ? written : { region: "us-east-1", ca: undefined };
  const [region, ca] = [sheet.region ?? kept.region, canonicalRoots(sheet.ca) ?? kept.ca];
  const settings = differing({ endpoint, region, bucket, prefix, ca }, written);
  const secrets = differing(
    { backupAccessKeyId: accessKeyId, backupSecretKey: secretKey },
    { backupAccessKeyId: own.keys.accessKeyId, backupSecretKey: own.keys.secretKey },
  );
  if (Object.keys({ ...settings, ...secrets }).length === 0) return undefined;
  const listed = await sheetSources(context.bucket, sheet)[0]?.store.list().catch(messageOf);
  if (Array.isArray(listed) && listed.length > 0) return { sheet, settings, secrets };
  context.terminal.warn(
    `keys/${stack}.sheet.txt: differs from the stack file, and is not used: ${typeof listed === "string" ? listed : "it leads to no backup"}`,
  );
  return undefined;
}
