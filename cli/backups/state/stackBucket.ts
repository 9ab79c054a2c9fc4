import { z } from "zod";
import { backupFolder } from "../../../config/model/backups/destination";
import { backupSchema } from "../../../config/sections/backup";
import type { BucketSettings } from "../../../config/sections/bucket";
import { withFilesBeside } from "../../../config/file/filesBeside";
import { readParsedStack } from "../../../platform/stackFile/stackFile";
import { fullKey } from "../../../config/file/configKeys";
import { stackNames } from "../../../base/pulumi/stackNames";
import { valueAt } from "../../../base/values";
import { BackupError } from "../../stack/bucket/backupError";
import type { KeyedFolder } from "../../stack/bucket/bucket";
import type { StackContext } from "../../stack/context";
import { saltOfStackFile } from "../../stack/passphrase";
import { readStack } from "../../stack/readStack";
import { passphrasesOf, matchingPassphrase } from "./authentication";

type BucketSource = Pick<StackContext, "directory" | "stack" | "secrets">;

/** Whether a stack file has `hybrid:backup`. @param unread gets the error of a file that cannot be read */
export function hasBucket(
  directory: string,
  stack: string,
  unread?: (error: unknown) => void,
): boolean {
  try {
    return (readStack(directory, stack).sections["backup"] ?? null) !== null;
  } catch (error) {
    unread?.(error);
    return false;
  }
}

export const stacksWithBucket = (
  directory: string,
  unread?: (error: unknown) => void,
): readonly string[] =>
  stackNames(directory).filter((stack) => hasBucket(directory, stack, unread));

const plainSections = z.object({ backup: backupSchema, cluster: z.object({ name: z.string() }) });

/** A fault in another section must not prevent the backup of the state. */
async function folderOf(directory: string, stack: string): Promise<BucketSettings | undefined> {
  const { backup, cluster } = readStack(directory, stack).sections;
  const { sections, locate } = withFilesBeside(directory, { backup, cluster });
  const plain = locate([]).length === 0 ? plainSections.safeParse(sections).data : undefined;
  return backupFolder(
    plain ??
      (await import("../../stack/settings")).readSettings(directory, stack, {
        rewritesStackFile: true,
      }),
    "state",
  );
}

/** Pulumi decrypts a stack file only while its stack exists, so a restore needs the cipher. */
async function secretsOf({ directory, stack, secrets }: BucketSource) {
  const salt = saltOfStackFile(directory, stack);
  if (salt === undefined) {
    const values = await secrets();
    return (key: string) => values[key];
  }
  const cipher = matchingPassphrase(salt, passphrasesOf(directory, stack))?.cipher;
  if (cipher === undefined) {
    throw new BackupError(
      `hybrid:backup: the key of the bucket needs the passphrase of the stack '${stack}', got none or another one`,
      "set PULUMI_CONFIG_PASSPHRASE",
    );
  }
  const { config } = readParsedStack(directory, stack);
  return (key: string) => {
    const secure = valueAt(config[fullKey(key)], "secure");
    return typeof secure === "string" ? cipher.decrypt(secure) : undefined;
  };
}

/** The folder `state/` of `hybrid:backup`; undefined without that section. */
export async function stateBucketOf(context: BucketSource): Promise<KeyedFolder | undefined> {
  const { directory, stack } = context;
  const settings = hasBucket(directory, stack) ? await folderOf(directory, stack) : undefined;
  if (settings === undefined) return undefined;
  const secretOf = await secretsOf(context);
  const required = (key: string): string => {
    const value = secretOf(key);
    if (value) return value;
    throw new BackupError(
      `hybrid:${key}: expected a secret, got none`,
      `hybrid secret set ${key} --stack ${stack}`,
    );
  };
  return {
    settings,
    keys: { accessKeyId: required("backupAccessKeyId"), secretKey: required("backupSecretKey") },
  };
}
