import { storedSecretKeys } from "../../../platform/apps/model/storedSecrets";
import { withoutDeployment } from "../../../config/checks/common/judgeFindings";
import { enabledFeatures, neededSecrets } from "../../../platform/plans/enabled";
import { stackSchemaOf } from "../../../platform/settings/schema";
import { withFilesBeside } from "../../../config/file/filesBeside";
import { type Fix, remedyText, secretFix } from "../../../config/problems/fix";
import { neededCoreSecrets } from "../../../config/model/cluster/neededSecrets";
import { setSecretFix } from "../../../config/problems/secretFixes";
import { fullKey, shortKey } from "../../../config/file/configKeys";
import { coreSections } from "../../../config/validate";
import { validate } from "../../../platform/settings/validate";
import { validParts } from "../../../config/sections/values/validParts";
import { features } from "../../../platform/features";
import { exitCodes } from "../../base/command/exitCodes";
import { table } from "../../base/terminal/table";
import type { Invocation } from "../../stack/command";
import { type SecretState, StackSecrets } from "../../stack/project/stackSecrets";

interface Entry {
  readonly key: string;
  readonly isNeeded: boolean;
  readonly state: SecretState;
  readonly fix?: string;
}

/** The secrets that the valid parts of the stack file need, each with the fix for a missing one. */
function neededKeys(directory: string, { file }: StackSecrets): ReadonlyMap<string, Fix> {
  const { sections } = withFilesBeside(directory, file.sections);
  const valid = validParts(stackSchemaOf(features).core, coreSections(sections));
  const { settings } = validate(sections, features, withoutDeployment);
  const specs = [
    ...neededCoreSecrets(settings ?? valid),
    ...neededSecrets(enabledFeatures(sections, features)),
  ];
  const appKeys = storedSecretKeys(settings ?? valid).map((key) => `apps:${key}`);
  return new Map([
    ...specs.map((spec) => [fullKey(spec.key), setSecretFix(spec)] as const),
    ...appKeys.map((key) => [key, secretFix(key)] as const),
  ]);
}

export function run(invocation: Invocation<{ readonly json: boolean }>): number {
  const { directory, stack, options, terminal } = invocation;
  const secrets = new StackSecrets(invocation);
  const needed = neededKeys(directory, secrets);
  const stored = Object.keys(secrets.file.config).filter((key) => secrets.stateOf(key) === "set");
  const entries = [...new Set([...needed.keys(), ...stored])].map((key): Entry => {
    const [state, fix] = [secrets.stateOf(key), needed.get(key)];
    const entry = { key: shortKey(key), isNeeded: fix !== undefined, state };
    if (fix === undefined || state === "set") return entry;
    return {
      ...entry,
      fix: remedyText((state === "missing" ? fix : secretFix(key)).remedy, stack),
    };
  });
  const rows = entries.map(({ key, isNeeded, state, fix }) => [
    key,
    state,
    fix ?? (isNeeded ? "" : "no setting of the stack file needs it"),
  ]);
  if (options.json) terminal.json(entries);
  else terminal.print(table(rows));
  return exitCodes.success;
}
