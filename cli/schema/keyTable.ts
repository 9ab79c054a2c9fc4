import { type JsonObject, isList, type Json, templateText, textAt } from "../../base/json";
import { fullPath, type KeyRow, variantsOf } from "./keyRows";
import { compactTable, withLinks } from "./markdownTable";

/** A key as the reference prints it. */
export interface Key {
  readonly row: KeyRow;
  /** Its path in `changeRules`. */
  readonly path: string;
  readonly meaning: string;
  readonly values: string;
  readonly standard: string;
}

function valuesOf(schema: JsonObject): string {
  const choices = schema["const"] === undefined ? schema["enum"] : [schema["const"]];
  if (isList(choices)) return choices.map((choice) => `\`${templateText(choice)}\``).join(", ");
  const { minimum, maximum } = schema as Readonly<Record<string, Json | undefined>>;
  const isBounded = typeof minimum === "number" && typeof maximum === "number";
  if (isBounded && maximum < Number.MAX_SAFE_INTEGER) {
    return `${String(minimum)} to ${String(maximum)}`;
  }
  if (typeof minimum === "number" && minimum >= 0) return `at least ${String(minimum)}`;
  const variants = variantsOf(schema);
  if (variants.length > 0) return [...new Set(variants.map(valuesOf))].join(" or ");
  return (
    { array: "list", object: "map", integer: "whole number" }[textAt(schema, "type")] ??
    textAt(schema, "type")
  );
}

const defaultSentence = /(?:^| )Default: (.+?)\.(?= [A-Z`]|$)/;

/** The schema's default, and the one that the description states. */
function defaultOf({ schema, isRequired }: KeyRow): string {
  if (isRequired) return "required";
  const value = schema["default"] === undefined ? "" : JSON.stringify(schema["default"]);
  const [, stated = "none"] = defaultSentence.exec(textAt(schema, "description")) ?? [];
  return [
    ...(["", "{}", "[]"].includes(value) ? [] : [`\`${value}\``]),
    ...(stated === "none" ? [] : [stated]),
  ].join(": ");
}

/** The cells of a row of a section. */
export const keyOf = (section: string, row: KeyRow): Key => ({
  row,
  path: fullPath(section, row),
  meaning: withLinks(textAt(row.schema, "description").replace(defaultSentence, "").trim()),
  values: valuesOf(row.schema),
  standard: defaultOf(row),
});

const parentOf = ({ path }: Key): string => path.replace(/\.[^.]+$/, "");
const nameOf = ({ path }: Key): string => path.replace(/.*\./, "");

/** The first key of the reference with the name and the meaning of this one, unless that is the key itself. */
export function originalOf(key: Key, all: readonly Key[]): Key | undefined {
  const first = all.find(
    (candidate) => nameOf(candidate) === nameOf(key) && candidate.meaning === key.meaning,
  );
  return first === key ? undefined : first;
}

const labelOf = ({ row: { path, condition } }: Key): string =>
  condition === undefined ? `\`${path}\`` : `\`${path} (${condition})\``;

/** The keys of a section. Those that repeat earlier ones refer to them, and share a row if nothing differs. */
export function keyTable(keys: readonly Key[], all: readonly Key[]): string {
  const rows = new Map<Key | string, readonly string[]>();
  for (const key of keys) {
    const { meaning, values, standard } = key;
    const original = originalOf(key, all);
    const reference = original && `As in \`hybrid:${parentOf(original)}\`.`;
    if (reference !== undefined && original?.values === values && original.standard === standard) {
      const group = `${parentOf(key)} ${reference}`;
      const earlier = rows.get(group)?.slice(0, 1) ?? [];
      rows.set(group, [[...earlier, labelOf(key)].join(", "), reference, "", ""]);
    } else {
      rows.set(key, [labelOf(key), reference ?? meaning, values, standard]);
    }
  }
  return compactTable(["key", "meaning", "values", "default"], [...rows.values()]);
}
