import { isDeepStrictEqual } from "node:util";
import { stringify } from "yaml";
import { stackSchemaOf } from "../../../platform/settings/schema";
import { isList, isObject, type Json, type JsonObject, textAt } from "../../../base/json";
import type { DecryptedConfig } from "../../../base/pulumi/cli";
import { parseSection } from "../../../config/file/configKeys";
import { features } from "../../../platform/features";
import type { StackContext } from "../../stack/context";
import { readStack } from "../../stack/readStack";
import type { KeyEdit, PreviewEvents } from "./events";

/* The backend keeps the configuration of each deployment, with its secrets encrypted. The plan compares with that. */

type Value = Json | undefined;

/** A key whose free text can be a password, and a URL with a login or a query. */
const mayBeSecret =
  /"(env|args|\w*[cC]ommand|script|backupCopies|files|templates|secrets|secretFiles|pullSecret|authorization|hybrid:(helmValues|talosPatches|telemetry)|apps:[^"]*)"|:\/\/[^\s"]*@|\?/;

/** Longer values would fill the screen. */
const mostCharacters = 600;

/** Pulumi prints this for a secret of another passphrase. */
const undecryptable = "ERROR_UNABLE_TO_DECRYPT";

/** The sections that are lists of named entries. */
const entryKinds: Readonly<Record<string, KeyEdit["kind"]>> = {
  "hybrid:apps": "app",
  "hybrid:nodes": "node",
};

/** A key that differs. Its path starts with the section, and has `[name]` or `[index]` for an entry of a list. */
interface Difference {
  readonly path: readonly string[];
  readonly before: Value;
  readonly after: Value;
}

const nameOf = (entry: Value): string =>
  textAt(entry, "name") || textAt(entry, "use") || textAt(entry, "username");

const entriesNamed = (name: string, list: readonly JsonObject[]): readonly JsonObject[] =>
  list.filter((entry) => nameOf(entry) === name);

/** The new name of an entry of which nothing else has changed; undefined for any other. */
function newNameOf(
  entry: JsonObject,
  former: readonly JsonObject[],
  next: readonly JsonObject[],
): string | undefined {
  const name = nameOf(entry);
  if (entriesNamed(name, next).length === 1) return undefined;
  const added = next.filter((candidate) => entriesNamed(nameOf(candidate), former).length === 0);
  const renamed = added.find((candidate) => isDeepStrictEqual({ ...candidate, name }, entry));
  return renamed && nameOf(renamed);
}

/** The entries that the other list lacks, by their key in a path. A renamed one has its new name on both sides. */
function changedEntries(
  list: readonly JsonObject[],
  otherList: readonly JsonObject[],
  side: "before" | "after",
): Map<string, Json> {
  const changed = new Map<string, Json>();
  for (const [index, entry] of list.entries()) {
    if (otherList.some((candidate) => isDeepStrictEqual(candidate, entry))) continue;
    const name = nameOf(entry);
    const hasUniqueName = name !== "" && entriesNamed(name, list).length === 1;
    const ownKey = hasUniqueName ? name : index;
    const newName = side === "before" ? newNameOf(entry, list, otherList) : undefined;
    changed.set(`[${newName ?? ownKey}]`, entry);
  }
  return changed;
}

/** The keys of a map, or the changed entries of a list of maps. Undefined for any other value. */
function partsOf(
  value: Value = {},
  otherValue: Value,
  side: "before" | "after",
): Map<string, Json> | undefined {
  if (isObject(value)) return new Map(Object.entries(value));
  if (!isList(value) || !value.every(isObject)) return undefined;
  return changedEntries(value, isList(otherValue) ? otherValue.filter(isObject) : [], side);
}

/** The innermost keys that differ. */
function differences(path: readonly string[], before: Value, after: Value): readonly Difference[] {
  if (isDeepStrictEqual(before, after)) return [];
  const asWhole = [{ path, before, after }];
  const formerParts = partsOf(before, after, "before");
  const nextParts = partsOf(after, before, "after");
  if (formerParts === undefined || nextParts === undefined) return asWhole;
  const keys = [...new Set([...nextParts.keys(), ...formerParts.keys()])];
  if (keys.length === 0) return asWhole;
  return keys.flatMap((key) =>
    differences([...path, key], formerParts.get(key), nextParts.get(key)),
  );
}

const dotted = (path: readonly string[]): string => path.join(".").replaceAll(/\.(?=\[)/g, "");

const oneLine = { collectionStyle: "flow", flowCollectionPadding: false, lineWidth: 0 } as const;

const longWord = /(\S{40})\S{5,}(\S{40})/g;

/** On one line, and in words that fit a screen. */
function shown(value: Value): string {
  if (value === undefined) return "not set";
  return stringify(value, oneLine).trim().replaceAll(longWord, "$1…$2");
}

/** The note of the nearest rule at or above a key. */
function noteOf(path: readonly string[]): string | undefined {
  const key = dotted(path.map((part) => part.replace(/^\[.*/, "[]"))).replace("hybrid:", "");
  const rule = stackSchemaOf(features).changeRules[key];
  if (rule !== undefined) return rule.note;
  return path.length > 1 ? noteOf(path.slice(0, -1)) : undefined;
}

/** Whether the values of a key are safe to print, and short enough. */
function canShow({ path, before, after }: Difference): boolean {
  const json = JSON.stringify([path, before, after]);
  const hasSeveralLines = json.includes("\\n");
  return !mayBeSecret.test(json) && !hasSeveralLines && json.length <= mostCharacters;
}

function changeText(difference: Difference, isSecret: boolean): string {
  const { before, after } = difference;
  if (!isSecret && canShow(difference)) return `${shown(before)} → ${shown(after)}`;
  if (before === undefined) return "is set";
  return after === undefined ? "is removed" : "changes";
}

/** A path as one key, with control characters escaped. */
const keyText = (path: readonly string[]): string => JSON.stringify(dotted(path)).slice(1, -1);

/** The application, node or section that a path is in, and the key within it. */
function placeOf(path: readonly string[]): Pick<KeyEdit, "kind" | "name" | "key"> {
  const [section = "", entry = "", ...withinEntry] = path;
  const kind = entryKinds[section];
  if (kind === undefined || withinEntry.length === 0)
    return { kind: "part", name: section, key: keyText(path.slice(1)) };
  return { kind, name: entry.slice(1, -1), key: keyText(withinEntry) };
}

function editOf(difference: Difference, isSecret: boolean): KeyEdit {
  const { path, before, after } = difference;
  // The note of a name is about a rename, not about an entry that comes or goes.
  const addsOrRemovesName = path.at(-1) === "name" && [before, after].includes(undefined);
  // That of volumes is about their paths, not about a size.
  const isResized =
    path.at(-2) === "volumes" && typeof before === "number" && typeof after === "number";
  return {
    ...placeOf(path),
    text: changeText(difference, isSecret),
    isNew: before === undefined,
    note: addsOrRemovesName || isResized ? undefined : noteOf(path),
  };
}

type Section = DecryptedConfig[string] | undefined;

function valueOf(section: Section): Value {
  const { objectValue, secret, value } = section ?? {};
  return (objectValue ?? (secret ? value : parseSection(value))) as Value;
}

function editsOfSection(name: string, former: Section, next: Section): readonly KeyEdit[] {
  if (former?.value === undecryptable) return [];
  const [before, after] = [valueOf(former), valueOf(next)];
  const isEncrypted = [former, next].some((section) => section?.secret);
  // A single value can be a secret that was set without encryption.
  const isSingleValue = typeof (after ?? before) !== "object";
  return differences([name], before, after).map((difference) =>
    editOf(difference, isEncrypted || isSingleValue),
  );
}

/** The keys in which two configurations differ. */
export const editsBetween = (former: DecryptedConfig, next: DecryptedConfig): readonly KeyEdit[] =>
  Object.keys({ ...next, ...former })
    .filter((name) => /^(hybrid|apps):/.test(name))
    .flatMap((name) => editsOfSection(name, former[name], next[name]));

/** With one of these flags, a deployment applies only a part of its settings. */
const targetFlags = ["target", "exclude", "target-replace"];

/**
 * Adds the edits since the last complete deployment to a plan that changes a deployed stack. A later one that has
 * failed or had targets can have applied a part of its settings, so the differences from those count too.
 */
export async function withEditedKeys(
  { pulumi, directory, stack }: Pick<StackContext, "pulumi" | "directory" | "stack">,
  events: PreviewEvents,
): Promise<PreviewEvents> {
  if (events.changes.length === 0 || events.unchangedCount === 0) return events;
  const readConfig = async () => {
    const { text, program } = readStack(directory, stack.replace(/.*\//, ""));
    return program === undefined ? pulumi.decryptedConfig(text) : undefined;
  };
  const [history = [], config] = await Promise.all([pulumi.history(), readConfig()]).catch(
    () => [],
  );
  const updates = history.filter(({ kind }) => kind === "update");
  const lastComplete = updates.findIndex(({ result, environment }) => {
    const hadTargets = targetFlags.some((flag) => environment?.[`pulumi.flag.${flag}`]);
    return result === "succeeded" && !hadTargets;
  });
  // The configuration of a program does not have its settings.
  if (lastComplete < 0 || config === undefined) return { ...events, edits: "unknown" };
  const edits = updates
    .slice(0, lastComplete + 1)
    .flatMap((update) => editsBetween(update.config, config));
  const byKey = new Map(edits.map((edit) => [`${edit.kind} ${edit.name} ${edit.key}`, edit]));
  return { ...events, edits: [...byKey.values()] };
}
