import { z } from "zod";
import { ownValue, valueAtPath } from "../../base/values";
import type { SchemaAdvice } from "../../config/platform";
import { editFix, type Fix, removalFix } from "../../config/problems/fix";
import type { Problem } from "../../config/problems/problem";
import { keyName } from "../../config/problems/wording";
import { booleans } from "../../config/sections/values/spellings";
import { composeEdit, composeValueEdit } from "../apps/checks/composeKeys";
import { unknownUse } from "../apps/checks/unknownUse";
import { stopFix } from "../apps/model/stopped";
import type { Features } from "../plans/feature";
import { unlistedFeature } from "../plans/unlisted";
import { stackSchemaOf } from "./schema";

type Path = readonly PropertyKey[];

/** For a key of another tool in an application. */
function unknownAppKey(keys: Path, input: unknown): Problem | undefined {
  const problem = { path: z.core.toDotPath(keys), cause: "unknownKey" } as const;
  const stops = stopFix(keys, valueAtPath(input, keys));
  if (stops !== undefined) return { ...problem, message: "unknown key", ...stops };
  const isOfApp = keys[0] === "apps" && keys.length === 3;
  const edit = isOfApp ? composeEdit(String(keys[2]), problem.path) : undefined;
  if (edit === undefined) return undefined;
  return { ...problem, message: "unknown key; it is one of Compose", ...editFix(edit) };
}

/** For a value in the form of Compose. */
function composeFix(keys: Path, input: unknown): Fix | undefined {
  if (keys[0] !== "apps") return undefined;
  const access = valueAtPath(input, [...keys.slice(0, 2), "access"]);
  const edit = composeValueEdit(keys[2], valueAtPath(input, keys), z.core.toDotPath(keys), access);
  return edit ? editFix(edit) : undefined;
}

/** A feature is on if it has a section, which may be empty. */
function switchFix(keys: Path, input: unknown, features: Features = {}): Fix | undefined {
  const path = z.core.toDotPath(keys);
  const feature = ownValue(features, path);
  const found = valueAtPath(input, keys);
  const isOn = found === null || (typeof found === "boolean" ? found : booleans.read(found));
  if (feature === undefined || isOn === undefined) return undefined;
  if (isOn === false) return removalFix(path);
  return feature.schema.safeParse({}).success ? editFix(`set ${keyName(path)} to {}`) : undefined;
}

/** The messages for the mistakes that owners make in applications and in the sections of features. */
export const schemaAdvice = (features: Features | undefined): SchemaAdvice => ({
  unknownKey: (keys, input) => {
    if (keys.length > 1) return unknownAppKey(keys, input);
    return features === undefined ? unlistedFeature(String(keys[0])) : undefined;
  },
  invalidValue: (keys, input) => {
    const [, app] = /^(apps\[\d+])\.use$/.exec(z.core.toDotPath(keys)) ?? [];
    const found = valueAtPath(input, keys);
    if (app === undefined || typeof found !== "string") return undefined;
    return unknownUse(app, found, Object.keys(stackSchemaOf(features).sections.shape));
  },
  fix: (keys, input) =>
    composeFix(keys, input) ??
    stopFix(keys, valueAtPath(input, keys)) ??
    switchFix(keys, input, features),
});
