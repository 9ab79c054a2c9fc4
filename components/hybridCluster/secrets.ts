import * as pulumi from "@pulumi/pulumi";
import { fullKey } from "../../config/file/configKeys";
import type { BackupSecretKey, SecretKey, VaultSecretKey } from "../../config/names/coreSecrets";
import { textFix } from "../../config/problems/fix";
import { throwProblems } from "../../config/problems/inCode";
import { handOver } from "../../config/run/handOver";
import { storedSecret } from "../../config/run/storedSecret";
import { hasDummySecrets } from "../../config/writtenArguments";
import type { WrittenSecrets } from "../../config/writtenSettings";

type Key = SecretKey | BackupSecretKey | VaultSecretKey | "dnsToken";

/** By their keys in a stack file. One that is absent comes from `hybrid:<key>` of the stack's configuration. */
export type ClusterSecrets = Pick<WrittenSecrets<pulumi.Input<string>>, Key>;

export function secretIfSet(given: ClusterSecrets, key: Key): pulumi.Output<string> | undefined {
  const value = given[key];
  if (value === undefined || handOver() !== undefined) return storedSecret(fullKey(key));
  return (hasDummySecrets() ? storedSecret(fullKey(key)) : undefined) ?? pulumi.secret(value);
}

/** @throws ConfigError that lists the missing ones */
export function secretsFrom<Wanted extends Key>(
  given: ClusterSecrets,
  keys: readonly Wanted[],
): Readonly<Record<Wanted, pulumi.Output<string>>> {
  const entries = keys.map((key) => [key, secretIfSet(given, key)] as const);
  throwProblems(
    entries
      .filter(([, value]) => value === undefined)
      .map(([key]) => ({
        path: key,
        label: `secrets.${key}`,
        message: "is missing, expected a secret",
        ...textFix(
          `pass it to HybridCluster, or run: pulumi config set --secret hybrid:${key} (docs/pulumi/components.md#secrets)`,
        ),
      })),
  );
  return Object.fromEntries(entries) as Record<Wanted, pulumi.Output<string>>;
}
