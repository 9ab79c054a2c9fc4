import { stringify } from "yaml";
import { stackSchemaOf } from "../../../config/sections/stackSchema";
import { deepEqual, isList, isObject, type Json, textAt } from "../../../config/base/json";
import type { DecryptedConfig } from "../../../config/base/pulumi/cli";
import { readStackFile } from "../../../config/file/stackFile";
import { parseSection } from "../../../config/file/stackText";
import { features } from "../../../features";
import type { StackContext } from "../../stack/context";
import type { KeyEdit, PreviewEvents } from "./events";

/* The backend keeps the configuration of each deployment, with its secrets encrypted. The plan compares with that. */

type Value = Json | undefined;

/** A key whose free text can be a password, and a URL with a login or a query. */
const mayBeSecret =
  /"(env|args|\w*[cC]ommand|script|backupCopies|files|templates|secrets|secretFiles|pullSecret|authorization|hybrid:(helmValues|talosPatches|telemetry)|apps:[^"]*)"|:\/\/[^\s"]*@|\?/;

const nameOf = (entry: Value): string =>
  textAt(entry, "name") || textAt(entry, "use") || textAt(entry, "username");

/** The keys of a map, or the entries of a list of maps that `other` lacks. Undefined for any other value. */
function partsOf(value: Value = {}, other: Value, isFormer = false): Map<string, Json> | undefined {
  if (isObject(value)) return new Map(Object.entries(value));
  if (!isList(value) || !value.every(isObject)) return undefined;
  const others = isList(other) ? other.filter(isObject) : [];
  const isUnique = (name: string, list: readonly Json[]): boolean =>
    list.filter((one) => nameOf(one) === name).length === 1;
  const added = others.filter((one) => !value.some((own) => nameOf(own) === nameOf(one)));
  return new Map(
    value.flatMap((entry, index) => {
      if (others.some((one) => deepEqual(one, entry))) return [];
      const name = nameOf(entry);
      const renamed = added.find((one) => deepEqual({ ...one, name }, entry));
      if (isFormer && renamed && !isUnique(name, others)) return [[`[${nameOf(renamed)}]`, entry]];
      return [[`[${name && isUnique(name, value) ? name : index}]`, entry]];
    }),
  );
}

/** The innermost keys that differ, each with its path and both values. */
function differences(path: string[], before: Value, after: Value): [string[], Value, Value][] {
  if (deepEqual(before, after)) return [];
  const [old, next] = [partsOf(before, after, true), partsOf(after, before)];
  const keys = old && next ? [...new Set([...next.keys(), ...old.keys()])] : [];
  if (keys.length === 0) return [[path, before, after]];
  return keys.flatMap((key) => differences([...path, key], old?.get(key), next?.get(key)));
}

const dotted = (path: readonly string[]): string => path.join(".").replaceAll(/\.(?=\[)/g, "");

const oneLine = { collectionStyle: "flow", flowCollectionPadding: false, lineWidth: 0 } as const;

/** On one line, and in words that fit a screen. */
const shown = (value: Value): string =>
  (value === undefined ? "not set" : stringify(value, oneLine).trim()).replaceAll(
    /(\S{40})\S{5,}(\S{40})/g,
    "$1…$2",
  );

/** The note of the nearest rule at or above a key. */
function noteOf(path: readonly string[]): string | undefined {
  const key = dotted(path.map((one) => one.replace(/^\[.*/, "[]"))).replace("hybrid:", "");
  const rule = stackSchemaOf(features).changeRules[key];
  return rule || path.length === 1 ? rule?.note : noteOf(path.slice(0, -1));
}

/** The keys in which two configurations differ. */
export const editsBetween = (former: DecryptedConfig, next: DecryptedConfig): readonly KeyEdit[] =>
  Object.keys({ ...next, ...former }).flatMap((section) => {
    const sides = [former[section], next[section]];
    // Pulumi prints this for a secret of another passphrase.
    if (!/^(hybrid|apps):/.test(section) || sides[0]?.value === "ERROR_UNABLE_TO_DECRYPT")
      return [];
    const [old, wanted] = sides.map(
      (one) => (one?.objectValue ?? (one?.secret ? one.value : parseSection(one?.value))) as Value,
    );
    const isSecret = sides.some((one) => one?.secret) || typeof (wanted ?? old) !== "object";
    return differences([section], old, wanted).map(([path, before, after]) => {
      const kind = ({ "hybrid:apps": "app", "hybrid:nodes": "node" } as const)[section];
      const isOfEntry = kind !== undefined && path.length > 2;
      const texts = JSON.stringify([path, before, after]);
      const verb = before === undefined ? "is set" : after === undefined ? "is removed" : "changes";
      const isHidden =
        isSecret || mayBeSecret.test(texts) || texts.includes("\\n") || texts.length > 600;
      return {
        kind: isOfEntry ? kind : "part",
        name: isOfEntry ? (path[1]?.slice(1, -1) ?? "") : section,
        key: JSON.stringify(dotted(path.slice(isOfEntry ? 2 : 1))).slice(1, -1),
        text: isHidden ? verb : `${shown(before)} → ${shown(after)}`,
        isNew: before === undefined,
        note: path.at(-1) === "name" && verb !== "changes" ? undefined : noteOf(path),
      };
    });
  });

/**
 * Adds the edits since the last complete deployment to a plan that changes a deployed stack. A later one that has
 * failed or had targets can have applied a part of its settings, so the differences from those count too.
 */
export async function withEditedKeys(
  { pulumi, directory, stack }: Pick<StackContext, "pulumi" | "directory" | "stack">,
  events: PreviewEvents,
): Promise<PreviewEvents> {
  if (events.changes.length === 0 || events.unchangedCount === 0) return events;
  const [history = [], config = {}] = await Promise.all([
    pulumi.history(),
    pulumi.decryptedConfig(readStackFile(directory, stack.replace(/.*\//, ""))),
  ]).catch(() => []);
  const updates = history.filter(({ kind }) => kind === "update");
  const complete = updates.findIndex(
    ({ result, environment }) =>
      result === "succeeded" &&
      !["target", "exclude", "target-replace"].some((flag) => environment?.[`pulumi.flag.${flag}`]),
  );
  if (complete < 0) return { ...events, edits: "unknown" };
  const edits = updates.slice(0, complete + 1).flatMap((one) => editsBetween(one.config, config));
  const byKey = new Map(edits.map((one) => [`${one.kind} ${one.name} ${one.key}`, one]));
  return { ...events, edits: [...byKey.values()] };
}
