import { createHmac, timingSafeEqual } from "node:crypto";
import { textAt, tryParseJson } from "../../../base/json";
import { deriveKey } from "../../../base/secrets/derive";
import { readSeed } from "../../../config/deployed/state/seed";
import { PassphraseCipher } from "../../../base/secrets/passphraseCipher";
import type { PulumiCli } from "../../../base/pulumi/cli";
import { BackupError } from "../../stack/bucket/backupError";
import { candidatesOf, passphraseSources } from "../../stack/passphrase";
import { type Archive, writeArchive } from "./archive";

/*
 * age does not sign, and its recipients are public. So a backup has an HMAC. Its key follows from the passphrase, or for
 * a stack with another secrets provider from the seed. Neither enters the cluster.
 */

/** What the owner has to authenticate a backup. */
export interface OwnerKeys {
  readonly passphrases: readonly string[];
  /** As on the sheet of a stack without a passphrase. */
  readonly authenticationKey?: string | undefined;
}

/** The passphrases in `keys/` and in Pulumi's variables. One of them can belong to another stack. */
export function passphrasesOf(directory: string, stack: string): readonly string[] {
  // Everybody knows the empty one.
  return candidatesOf(passphraseSources(directory, stack)).filter((text) => text !== "");
}

/** The passphrase that belongs to an `encryptionsalt`, with its cipher. */
export function matchingPassphrase(salt: string, passphrases: readonly string[]) {
  for (const passphrase of passphrases) {
    const cipher = new PassphraseCipher(passphrase, salt);
    if (cipher.isCorrect) return { passphrase, cipher };
  }
  return undefined;
}

/** Empty if another secrets provider encrypts the state. */
const saltOf = (state: string): string =>
  textAt(tryParseJson(state), "deployment", "secrets_providers", "state", "salt");

function keyOf(state: string, { passphrases, authenticationKey }: OwnerKeys): Buffer | undefined {
  const salt = saltOf(state);
  if (salt !== "") return matchingPassphrase(salt, passphrases)?.cipher.keyFor("state backups");
  return authenticationKey ? Buffer.from(authenticationKey) : undefined;
}

/** The authentication key of a stack without a passphrase. */
export async function authenticationKeyOf(pulumi: PulumiCli): Promise<string | undefined> {
  const seed = await readSeed(pulumi);
  return seed && deriveKey(seed, "state", "authentication").toString("hex");
}

const signedText = (archive: Archive): string => writeArchive({ ...archive, hmac: undefined });

const hmacOf = (text: string, key: Buffer): string =>
  createHmac("sha256", key).update(text).digest("hex");

/** @returns undefined if this machine lacks the key */
export async function authenticated(
  archive: Archive,
  passphrases: readonly string[],
  pulumi: PulumiCli,
): Promise<Archive | undefined> {
  const authenticationKey =
    saltOf(archive.state) === ""
      ? await authenticationKeyOf(pulumi).catch(() => undefined)
      : undefined;
  const key = keyOf(archive.state, { passphrases, authenticationKey });
  return key && { ...archive, hmac: hmacOf(signedText(archive), key) };
}

/**
 * @returns false if the backup has no HMAC, or the owner no key of its kind
 * @throws BackupError if the owner's key has not created it
 */
export const isAuthentic = (archive: Archive, keys: OwnerKeys): boolean =>
  authenticates(keys, archive, signedText(archive));

/** As `isAuthentic`, for a backup of any format. @param text its document without the HMAC */
export function authenticates(
  keys: OwnerKeys,
  archive: Pick<Archive, "state" | "hmac">,
  text: string,
): boolean {
  if (archive.hmac === undefined) return false;
  const key = keyOf(archive.state, keys);
  if (key === undefined) {
    if (saltOf(archive.state) === "") return false;
    throw BackupError.beforeAnyChange(
      "cannot be authenticated: missing or incorrect passphrase, or the backup is forged",
      "Set PULUMI_CONFIG_PASSPHRASE, or correct the sheet, to the passphrase from the time of the backup. On the sheet, spaces at its ends need double quotes around it",
    );
  }
  if (timingSafeEqual(Buffer.from(archive.hmac), Buffer.from(hmacOf(text, key)))) return true;
  throw BackupError.beforeAnyChange(
    "is forged: the key of this stack has not authenticated it",
    "somebody else can write to this storage, so rotate its key",
  );
}
