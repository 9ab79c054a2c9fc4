import { isRecord } from "../../../../base/values";

/** A value that Authentik resolves, such as `!KeyOf flow`. */
export class Tag {
  public constructor(
    public readonly name: "KeyOf" | "Find" | "Context",
    public readonly value: unknown,
  ) {}
}

type Fields = Readonly<Record<string, unknown>>;

/** An entry of a blueprint. */
export interface Entry {
  readonly model: string;
  /** For `keyOf`. */
  readonly id?: string;
  readonly state?: "absent";
  readonly conditions?: readonly Tag[];
  readonly identifiers: Fields;
  readonly attrs?: Fields;
}

export const keyOf = (id: string): Tag => new Tag("KeyOf", id);

/** An object that exists already. Authentik takes null for one that does not. */
export const find = (model: string, field: string, value: string): Tag =>
  new Tag("Find", [model, [field, value]]);

/** A Python expression. A JSON text is a valid literal there. */
export const isMember = (groups: readonly string[]): string =>
  groups
    .map((name) => `ak_is_group_member(request.user, name=${JSON.stringify(name)})`)
    .join(" or ");

/** YAML in flow style. Every text is quoted, so none becomes a tag, a date or a number. */
function yamlOf(value: unknown): string {
  if (value instanceof Tag) return `!${value.name} ${yamlOf(value.value)}`;
  if (Array.isArray(value)) return `[${value.map(yamlOf).join(", ")}]`;
  if (isRecord(value)) {
    const fields = Object.entries(value).map(([key, part]) => `${yamlOf(key)}: ${yamlOf(part)}`);
    return `{${fields.join(", ")}}`;
  }
  // YAML takes these for line ends, or rejects them.
  return JSON.stringify(value).replaceAll(
    /[\u007f-\u009f\u2028\u2029\ufffe\uffff]/g,
    (character) => String.raw`\u` + character.charCodeAt(0).toString(16).padStart(4, "0"),
  );
}

/** A blueprint with one entry on each line. */
export const blueprintText = (name: string, entries: readonly Entry[]): string =>
  [
    "version: 1",
    `metadata: ${yamlOf({ name })}`,
    "entries:",
    ...entries.map((entry) => `  - ${yamlOf(entry)}`),
    "",
  ].join("\n");
