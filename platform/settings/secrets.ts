import * as pulumi from "@pulumi/pulumi";
import { fullKey } from "../../config/file/configKeys";
import { requiredSecrets } from "../../config/model/cluster/neededSecrets";
import {
  backupSecretKeys,
  coreSecrets,
  type SecretSpec,
  smtpPasswordKey,
} from "../../config/names/coreSecrets";
import { secretFix } from "../../config/problems/fix";
import { throwProblems } from "../../config/problems/inCode";
import type { Problem } from "../../config/problems/problem";
import { setSecretFix } from "../../config/problems/secretFixes";
import { storedSecret } from "../../config/run/storedSecret";
import type { Settings } from "../../config/sections/settings";
import { featureListOf } from "../apps/model/inCode";
import { storedSecretKeys } from "../apps/model/storedSecrets";

type ByKey = Readonly<Record<string, pulumi.Output<string>>>;

/** The secrets that the platform reads. */
export interface PlatformSecrets {
  /** Values of `{config: <key>}` in `apps`, by key. */
  readonly apps: ByKey;
  /** The secrets that the enabled features need, by key. Those below `apps:` have that prefix. */
  readonly features: ByKey;
}

/** No message contains the value of a secret. */
export const missingSecret = (secret: SecretSpec): Problem => ({
  path: secret.key,
  label: fullKey(secret.key),
  message: "is missing, expected a secret",
  cause: "missing",
  ...setSecretFix(secret),
});

export const missingAppSecret = (key: string): Problem => ({
  path: "apps",
  message: `expected the secret apps:${key}, which an application reads, got none`,
  ...secretFix(`apps:${key}`),
});

function neededByPlatform(settings: Settings): readonly SecretSpec[] {
  const ofFeatures = (settings.features ?? []).flatMap(({ key, own }) =>
    (featureListOf(settings)[key]?.secrets ?? []).filter(
      (secret) => secret.isNeeded?.(own) ?? true,
    ),
  );
  const ofCore: readonly string[] = [
    ...(requiredSecrets(settings).backup ? backupSecretKeys : []),
    ...(settings.smtp?.username === undefined ? [] : [smtpPasswordKey]),
  ];
  return [...ofFeatures, ...coreSecrets.filter(({ key }) => ofCore.includes(key))];
}

/**
 * Reads them from the stack's configuration.
 *
 * @param given those that the cluster has from its arguments
 * @throws ConfigError that lists the missing ones
 */
export function platformSecrets(settings: Settings, given: ByKey = {}): PlatformSecrets {
  const read = (key: string): pulumi.Output<string> | undefined =>
    given[key] ?? storedSecret(fullKey(key));
  const needed = neededByPlatform(settings);
  const ofApps = storedSecretKeys(settings);
  throwProblems([
    ...needed.filter(({ key }) => read(key) === undefined).map(missingSecret),
    ...ofApps.filter((key) => read(`apps:${key}`) === undefined).map(missingAppSecret),
  ]);
  // Applications in TypeScript can read each of them.
  const stored = Object.keys(pulumi.runtime.allConfig()).flatMap(
    (key) => /^apps:(.+)/.exec(key)?.[1] ?? [],
  );
  const byKey = (keys: readonly string[], prefix = ""): ByKey =>
    Object.fromEntries(keys.map((key) => [key, read(prefix + key) ?? pulumi.secret("")]));
  const appKeys = [...ofApps, ...stored];
  return {
    apps: byKey(appKeys, "apps:"),
    features: byKey([...needed.map(({ key }) => key), ...appKeys.map((key) => `apps:${key}`)]),
  };
}
