import { existsSync } from "node:fs";
import * as pulumi from "@pulumi/pulumi";
import { withStateProblems } from "../../config/platform";
import { handOver } from "../../config/run/handOver";
import { withAbsentKey } from "../../config/sections/absentKeys";
import { loadedFeatures } from "../apps/model/inCode";
import { upgradeVariable } from "../../config/run/repairRun";
import { storedSecretKeys } from "../apps/model/storedSecrets";
import type { PartialSettings } from "../../config/checks/common/check";
import { dnsTokenProblems } from "../../config/checks/dns/provider";
import { judgingOfRun } from "../../config/judgingOfRun";
import { ConfigError } from "../../config/problems/configError";
import { withDeployedApps } from "../settings/deployedApps";
import {
  missingAppSecret,
  missingSecret,
  platformSecrets,
  type PlatformSecrets,
} from "../settings/secrets";
import { encryptionWarnings, hideEncrypted, noteOtherSecrets } from "./encryptedSettings";
import { deployedVersions, withDeployedVersions } from "../../config/deployed/state/versions";
import { enabledFeatures, neededSecrets, unusedSecrets } from "../plans/enabled";
import type { Features } from "../plans/feature";
import { stackSchemaOf } from "../settings/schema";
import { judgeFindings } from "../../config/checks/common/judgeFindings";
import { withFilesBeside } from "../../config/file/filesBeside";
import { messageOf } from "../../base/messageOf";
import { placeholdersOfRun } from "../../config/deployed/state/placeholdersOfRun";
import type { Problem } from "../../config/problems/problem";
import { refuse } from "../../config/problems/refusal";
import { warn } from "../../config/problems/wording";
import { RunError } from "../../base/pulumi/runError";
import type { Settings } from "../../config/sections/settings";
import { unknownOwnKey } from "../../config/checks/input/schemaProblems";
import {
  type BackupSecretKey,
  coreSecrets,
  type SecretKey,
  type VaultSecretKey,
} from "../../config/names/coreSecrets";
import { neededCoreSecrets, requiredSecrets } from "../../config/model/cluster/neededSecrets";
import { readStackFileAt } from "./stackFile";
import { namespace, parseSection, shortKey } from "../../config/file/configKeys";
import { exportedResources } from "../../base/pulumi/stackState";
import type { ParsedStackFile } from "./parsedStackFile";
import { type HeldVersions, parseHeldVersions } from "../../config/deployed/state/upgradeRun";
import { coreSections } from "../../config/validate";
import { platformWith, validate } from "../settings/validate";
import { validParts } from "../../config/sections/values/validParts";
import { rememberValid } from "../../config/copiedSettings";
import { secretsOfRun } from "../../config/run/secretsOfRun";
import { joinFileProblems } from "./renamedKeys";

/** The secrets of the stack file. The type rejects plain strings. Reading a token that is not set throws. */
export type Secrets = Readonly<Record<SecretKey, pulumi.Output<string>>> & {
  /** Set if the stack file names a bucket for backups. */
  readonly backup?: Readonly<Record<BackupSecretKey, pulumi.Output<string>>>;
  /** Set if `dns.provider` is. */
  readonly dnsToken?: pulumi.Output<string>;
  /** The secrets that the section `vault` needs. */
  readonly vault: Readonly<Partial<Record<VaultSecretKey, pulumi.Output<string>>>>;
} & PlatformSecrets;

type TokenKey = Exclude<SecretKey, `sealing${string}`>;

export interface LoadedConfig {
  readonly settings: Settings;
  readonly secrets: Secrets;
  /** Set in the runs of `hybrid upgrade`. */
  readonly upgrade?: HeldVersions | undefined;
}

/** The sections of the stack file, without validation. */
function readSections(config: pulumi.Config, features?: Features): Record<string, unknown> {
  const sectionKeys = Object.keys(stackSchemaOf(features).sections.shape);
  const entries = sectionKeys.map((key) => [key, parseSection(config.get(key))] as const);
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

function unknownKeys(features?: Features): Problem[] {
  const keys = Object.keys(pulumi.runtime.allConfig())
    .filter((key) => key.startsWith(`${namespace}:`))
    .map(shortKey);
  return (
    keys
      .filter((key) => !stackSchemaOf(features).ownKeys.includes(key))
      .map((key) => unknownOwnKey(key, keys, platformWith(features)))
      // The section and the secrets of a feature that is not loaded have one fix.
      .filter(({ fix }, index, all) => all.findIndex((other) => other.fix === fix) === index)
  );
}

/** The stack file as it is written. The values of the engine are already converted, and have no lines. */
function writtenFile(stack: string, features?: Features): ParsedStackFile | undefined {
  const file = `Pulumi.${stack}.yaml`;
  try {
    return existsSync(file) ? readStackFileAt(file, features) : undefined;
  } catch (error) {
    throw new pulumi.RunError(messageOf(error));
  }
}

/** Adds the tokens of the vendors. That of a site without nodes may be absent. */
function withTokens(others: Omit<Secrets, TokenKey>, config: pulumi.Config): Secrets {
  for (const token of coreSecrets.filter(({ site }) => site !== undefined)) {
    const { key } = token;
    if (config.get(key)?.trim()) Object.assign(others, { [key]: config.requireSecret(key) });
    else withAbsentKey(others, key, missingSecret(token));
  }
  return others as Secrets;
}

/**
 * Loads and validates the configuration of the current stack.
 *
 * @param onRejected reports more problems of the valid settings, after the error
 * @param features default: the sections of features are invalid
 * @throws ConfigError with all problems of settings and secrets
 */
export function loadConfig(
  onRejected?: (valid: PartialSettings) => unknown,
  features?: Features,
): LoadedConfig {
  // An owner's program can test a `ConfigError` with `instanceof pulumi.RunError`.
  Object.setPrototypeOf(RunError.prototype, pulumi.RunError.prototype);
  Object.assign(handOver() ?? {}, { readsStackFile: true });
  try {
    return readConfig(onRejected, features);
  } catch (error) {
    // A program that catches the error and ends would delete its cluster.
    const resources = exportedResources();
    if (resources === undefined || deployedVersions(resources) !== undefined) void refuse(error);
    throw error;
  }
}

function readConfig(
  onRejected: Parameters<typeof loadConfig>[0],
  features?: Features,
): LoadedConfig {
  const config = new pulumi.Config(namespace);
  const stack = pulumi.getStack();
  const file = writtenFile(stack, features);
  if (file !== undefined) hideEncrypted(file, pulumi.runtime.getConfig);
  noteOtherSecrets(secretsOfRun(), file);
  loadedFeatures().list = features;
  // The engine starts the program in the directory of the stack file.
  const { sections, findings, locate } = withFilesBeside(".", readSections(config, features));
  const ofState: Problem[] = [];
  if (pulumi.runtime.getEngine() !== undefined && "cluster" in sections) {
    const name = [pulumi.getOrganization(), pulumi.getProject(), pulumi.getStack()].join("/");
    sections["cluster"] = withDeployedVersions(sections["cluster"], name, exportedResources, warn);
    const deployed = withDeployedApps(sections, features);
    Object.assign(sections, deployed.sections);
    ofState.push(...deployed.problems);
  }
  const judging = judgingOfRun();
  const validated = validate(sections, features, judging);
  const { settings, problems: settingProblems, warnings } = validated;
  const valid = validParts(stackSchemaOf(features).core, coreSections(sections));
  const enabled = enabledFeatures(sections, features);
  const ofFeatures = neededSecrets(enabled);
  const isSet = (key: string): boolean => Boolean(config.get(key)?.trim());
  const required = requiredSecrets(settings ?? valid);
  const appsConfig = new pulumi.Config("apps");
  const appKeys = storedSecretKeys(settings ?? valid);
  const found = [
    ...withStateProblems(warnings, ofState),
    ...(file === undefined ? [] : encryptionWarnings(file)),
    ...unknownKeys(features),
    ...settingProblems,
    ...judgeFindings(findings, judging),
    ...placeholdersOfRun(valid, judging),
    ...[...neededCoreSecrets(settings ?? valid), ...ofFeatures]
      .filter(({ key }) => !isSet(key))
      .map(missingSecret),
    ...(settings === undefined ? [] : unusedSecrets(enabled, isSet)),
    ...dnsTokenProblems(valid, config.get("dnsToken")),
    ...appKeys.filter((key) => !appsConfig.get(key)?.trim()).map(missingAppSecret),
  ];
  const problems = joinFileProblems(
    locate(found),
    { stack, file },
    (text) => void pulumi.log.warn(text),
  );
  if (settings === undefined || problems.length > 0) {
    onRejected?.(valid);
    throw new ConfigError(problems, stack, file);
  }
  return {
    settings: rememberValid(settings),
    upgrade: parseHeldVersions(process.env[upgradeVariable]),
    secrets: withTokens(
      {
        sealingCertificate: config.requireSecret("sealingCertificate"),
        sealingPrivateKey: config.requireSecret("sealingPrivateKey"),
        ...(required.backup && {
          backup: {
            backupAccessKeyId: config.requireSecret("backupAccessKeyId"),
            backupSecretKey: config.requireSecret("backupSecretKey"),
          },
        }),
        ...(settings.dns.provider && { dnsToken: config.requireSecret("dnsToken") }),
        vault: Object.fromEntries(required.vault.map((key) => [key, config.requireSecret(key)])),
        ...platformSecrets(settings),
      },
      config,
    ),
  };
}
