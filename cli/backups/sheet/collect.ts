import { existsSync } from "node:fs";
import path from "node:path";
import { FixableError } from "../../../base/fixableError";
import { canonicalRoots } from "../../../config/model/network/trustedRoots";
import { readLossy } from "../../../base/text";
import type { Sheet } from "./sheet";
import { authenticationKeyOf, passphrasesOf, matchingPassphrase } from "../state/authentication";
import type { StateSource } from "../state/backUp";
import { stackSettings } from "../state/destinations";
import { readIdentities } from "../state/encryption";
import { hybridSource } from "../state/hybridSource";
import { stateBucketOf } from "../state/stackBucket";
import { UsageError } from "../../base/command/exitCodes";
import { saltOfStackFile } from "../../stack/passphrase";
import { projectName } from "../../stack/project/pulumiFiles";

/** The identity in a file that decrypts the next backups. */
async function identityIn(file: string, recipients: readonly string[]) {
  if (!existsSync(file)) return undefined;
  const { identityToRecipient } = await import("age-encryption");
  for (const identity of await readIdentities(readLossy(file)).catch(() => [])) {
    if (recipients.includes(await identityToRecipient(identity))) return identity;
  }
  return undefined;
}

async function stackKey({ directory, stack, pulumi }: StateSource): Promise<Partial<Sheet>> {
  const salt = saltOfStackFile(directory, stack);
  if (salt === undefined) {
    const authenticationKey = await authenticationKeyOf(pulumi);
    if (authenticationKey !== undefined) return { authenticationKey };
    throw new FixableError(`${stack}: the state has no seed yet`, `hybrid up --stack ${stack}`);
  }
  const passphrase = matchingPassphrase(salt, passphrasesOf(directory, stack))?.passphrase;
  if (passphrase !== undefined) return { passphrase };
  throw new UsageError(
    `PULUMI_CONFIG_PASSPHRASE: expected the passphrase of the stack '${stack}', got an empty or another one`,
    `set it. If the passphrase is empty or no text, first run: pulumi stack change-secrets-provider passphrase --stack ${stack}`,
  );
}

export interface Collected {
  readonly sheet: Sheet;
  /** What a restore needs, and the sheet lacks. */
  readonly warnings: readonly string[];
}

/** Collects the values of the sheet. Each key is checked against what it must decrypt. */
export async function collectSheet(context: StateSource, identityFile: string): Promise<Collected> {
  const { directory, stack, pulumi } = context;
  const key = await stackKey(context);
  const { recipients, remote } = await stackSettings(directory, stack, "backup");
  const bucket = await stateBucketOf(context);
  const identity = await identityIn(identityFile, recipients);
  const { version, source, isClone } = hybridSource(directory);
  const { settings, keys } = bucket ?? {};
  const sheet: Sheet = {
    project: projectName(directory),
    stack,
    ...(settings === undefined
      ? { remote }
      : {
          endpoint: settings.endpoint,
          region: settings.region,
          bucket: settings.bucket,
          prefix: path.posix.dirname(settings.prefix),
          ca: canonicalRoots(settings.ca),
          ...keys,
        }),
    identity,
    ...key,
    backend: await pulumi.backendUrl().catch(() => undefined),
    version,
    ...(source !== "" && { [isClone ? "clone" : "source"]: source }),
  };
  const warnings = [
    identity === undefined &&
      `${path.relative(directory, identityFile)}: has no identity of a recipient in backup.yaml. Fix: write one on the sheet, or use --identity <file>`,
    bucket === undefined &&
      (path.isAbsolute(remote ?? "")
        ? `the backups are only in the folder ${remote ?? ""}, and the sheet is of no use without it. Fix: set hybrid:backup (docs/operate/backups.md)`
        : "the login of the remote is not on the sheet. Fix: keep its section of 'rclone config show' with it"),
    (source === "" || /^(file:|[./])/.test(source)) &&
      `hybrid ${version} was not installed from a URL. Fix: keep a copy of it with the sheet`,
    !(sheet.backend ?? "file:").startsWith("file:") &&
      "the login of the state's backend is not on the sheet. Fix: keep it with the sheet. Without it, a restore needs --backend local",
    key.passphrase === undefined &&
      "the login of the stack's secrets provider is not on the sheet. Fix: keep it with the sheet",
  ].filter((text) => text !== false);
  return { sheet, warnings };
}
