import type { Policies, PolicyPackConfig } from "@pulumi/policy";
import type { Features } from "../../platform/plans/feature";
import { nearest } from "../../base/nearest";
import { findingNames } from "../../config/problems/findingNames";
import { projectDirectory } from "../../base/root";
import { readParsedStack, StackFileError } from "../../platform/stackFile/stackFile";
import type { ParsedStackFile } from "../../platform/stackFile/parsedStackFile";
import { elementReaders, valueAt, valueAtPath } from "../../base/values";
import { removedPolicyNames } from "../../migrations/stackFile/removedKeys";

/** A name in the settings of the pack that has no effect, and the nearest name that has one. */
interface UnknownName {
  readonly what: string;
  /** Keys below `hybrid:policy.rules`. */
  readonly keys: readonly [rule: string, ...setting: string[]];
  readonly suggestion: string | undefined;
}

/** Read once, when the pack gets the configuration of its stack. */
let ofStackFile: { stack: string; names: readonly UnknownName[]; features?: Features | undefined } =
  { stack: "", names: [] };
const unknownSettings = new Map<string, UnknownName>();

/** A removed name is no misspelling. */
const suggestionFor = (name: string, known: readonly string[]): string | undefined =>
  removedPolicyNames.has(name) ? undefined : nearest(name, known);

function unknownSettingsOf(
  rule: string,
  configured: object,
  settings: readonly string[],
): readonly UnknownName[] {
  const known = [...settings, "exemptions", "enforcementLevel"];
  return Object.keys(configured)
    .filter((name) => !known.includes(name))
    .map((name) => ({
      what: `setting '${name}' of ${rule}`,
      keys: [rule, name],
      suggestion: suggestionFor(name, known),
    }));
}

/** Records the unknown rule names in the stack file, and the unknown settings below them. */
export function noteUnknownRules(
  settings: PolicyPackConfig,
  rules: Policies,
  stack: string,
  features?: Features,
): void {
  const known = rules.map(({ name }) => name);
  const names = Object.entries(settings).flatMap(([name, configured]): UnknownName[] => {
    if (known.includes(name)) return [];
    // An exemption can also name a check of the program.
    const isExempted = valueAt(configured, "exemptions") !== undefined;
    const suggestion = suggestionFor(name, isExempted ? [...known, ...findingNames] : known);
    const schema = rules.find((rule) => rule.name === suggestion)?.configSchema;
    const below =
      schema && typeof configured === "object"
        ? unknownSettingsOf(name, configured, Object.keys(schema.properties))
        : [];
    return [{ what: `policy '${name}'`, keys: [name], suggestion }, ...below];
  });
  ofStackFile = { stack, names, features };
}

/** Notes the settings that a rule does not have. The engine ignores them. */
export function noteUnknownSettings(
  rule: string,
  configured: object,
  settings: readonly string[],
): void {
  for (const unknown of unknownSettingsOf(rule, configured, settings))
    unknownSettings.set(unknown.what, unknown);
}

/** A published pack has no stack file next to it. */
function writtenFile(directory: string, stack: string): ParsedStackFile | undefined {
  try {
    return readParsedStack(directory, stack, ofStackFile.features);
  } catch (error) {
    if (error instanceof StackFileError) return undefined;
    throw error;
  }
}

/** An edit for each line with the name. A name from `--policy-pack-config` has no line. */
function fixFor({ keys, suggestion }: UnknownName, stack: string, file?: ParsedStackFile): string {
  const edit = suggestion === undefined ? "remove it" : `write '${suggestion}'`;
  if (file === undefined) return edit;
  const { sections, yaml, documentPath } = file;
  const place = (...path: readonly PropertyKey[]): string =>
    `in line ${yaml.lineOf(documentPath(["policy", ...path])) ?? 1} of Pulumi.${stack}.yaml`;
  const isSet = (path: readonly string[]): boolean =>
    valueAtPath(sections, ["policy", "rules", ...path]) !== undefined;
  const hasTwin = suggestion !== undefined && isSet([...keys.slice(0, -1), suggestion]);
  const keyEdit = hasTwin ? `move what you need to ${suggestion}, then remove this key` : edit;
  const exemptionEdit = suggestion === undefined ? "remove this exemption" : edit;
  const edits = [
    ...(isSet(keys) ? [`${place("rules", ...keys)}, ${keyEdit}`] : []),
    ...elementReaders(valueAt(sections, "policy", "exemptions")).flatMap((read, index) =>
      keys.length === 1 && valueAt(read(), "rule") === keys[0]
        ? `${place("exemptions", index, "rule")}, ${exemptionEdit}`
        : [],
    ),
  ];
  return edits.join("; ") || edit;
}

/**
 * Returns the unknown names once, with their fixes. Those of the stack file stay.
 *
 * @param directory of the stack files
 */
export function takeUnknownNames(
  directory = projectDirectory(),
): readonly { what: string; fix: string }[] {
  const { stack } = ofStackFile;
  const names = [...ofStackFile.names, ...unknownSettings.values()];
  unknownSettings.clear();
  const file = names.length === 0 ? undefined : writtenFile(directory, stack);
  return names.map((name) => {
    const edit = fixFor(name, stack, file);
    const replacement = removedPolicyNames.get(name.keys.at(-1) ?? "");
    return { what: name.what, fix: replacement === undefined ? edit : `${edit}: ${replacement}` };
  });
}
