import { shellWord } from "../../base/shell";
import { withReferences } from "./references";
import { isInCode, keyName, staysInConfig } from "./wording";

/* A fix as a typed value, and its text. `printedFix.ts` adapts it to the file of one stack. */

type Value = string | number | boolean;

/** A new value, or without one the removal of a path. */
export interface Change {
  readonly path: string;
  readonly value?: Value;
  /** The value describes what the owner must fill in. */
  readonly isPlaceholder?: true;
  /** The valid number that is nearest to a placeholder such as `<at least 2>`. */
  readonly limit?: number;
}

/** What solves a problem. */
export type Remedy =
  /** `pulumi config` or an edit makes the changes. `alternative` is another way, in words. */
  | { readonly kind: "changes"; readonly changes: readonly Change[]; readonly alternative?: string }
  /** An edit of the stack file that no command makes, in words. With `movesEntries`, later entries of a list can get other indices. */
  | { readonly kind: "edit"; readonly edit: string; readonly movesEntries?: true }
  /** A secret to store: from a prompt, or from the file `from`. `before` is an earlier step, in words. */
  | {
      readonly kind: "secret";
      readonly key: string;
      readonly from?: string;
      readonly before?: string;
      readonly isGenerated?: true;
    }
  /** Anything else. It is printed as it is, with the name in the place of `<stack>`. With `movesEntries`, later records of a zone file can get other lines. */
  | { readonly kind: "text"; readonly text: string; readonly movesEntries?: true };

/** The fields of a problem that state its fix: `{ path, message, ...settingFix(path, 3) }`. */
export interface Fix {
  readonly remedy: Remedy;
  /** The text of `remedy`, for no particular stack. */
  readonly fix: string;
}

/** `pulumi config set` stores digits as an integer, "true" as a boolean, and other numbers as strings. */
export function typeOption(value: Value): string {
  if (typeof value === "number") return Number.isInteger(value) ? "" : "--type float ";
  return typeof value === "string" && /^(-?\d+|true|false)$/.test(value) ? "--type string " : "";
}

const configCommand = (verb: "set" | "rm", stack: string | undefined): string =>
  `pulumi config ${verb}${stack === undefined ? "" : ` --stack ${stack}`}`;

/** The command that makes a change. Without a stack, it changes the selected one. */
export function changeCommand({ path, value }: Change, stack?: string): string {
  const key = shellWord(`hybrid:${path}`);
  if (value === undefined) return `${configCommand("rm", stack)} --path ${key}`;
  const options = `${typeOption(value)}${String(value).startsWith("-") ? "-- " : ""}`;
  return `${configCommand("set", stack)} --path ${options}${key} ${shellWord(String(value))}`;
}

/** A change as an edit in words. @param key how the owner writes its path */
export function editOf(key: string, { value, isPlaceholder }: Change): string {
  if (value === undefined) return `remove ${key}`;
  return `set ${key} to ${isPlaceholder ? String(value) : JSON.stringify(value)}`;
}

export function joinEdits(edits: readonly string[], alternative: string | undefined): string {
  const joined = edits.join("; ");
  return alternative === undefined ? joined : `${alternative}, or ${joined}`;
}

/** Whether only an edit of a program makes a change. */
export const isChangeOfCode = ({ path }: Change): boolean => isInCode() && !staysInConfig(path);

/** The text of a remedy, with commands for the changes of a stack's configuration. */
export function remedyText(remedy: Remedy, stack?: string): string {
  switch (remedy.kind) {
    case "changes": {
      if (remedy.changes.some(isChangeOfCode)) {
        const edits = remedy.changes.map((change) => editOf(keyName(change.path), change));
        return joinEdits(edits, remedy.alternative);
      }
      const commands = remedy.changes.map((change) => changeCommand(change, stack)).join(" && ");
      return remedy.alternative === undefined
        ? commands
        : `${remedy.alternative}, or run ${commands}`;
    }
    case "edit":
      return `in the stack file, ${remedy.edit}`;
    case "secret": {
      const before = remedy.before === undefined ? "" : `${remedy.before}: `;
      const inStack = stack === undefined ? "" : ` --stack ${stack}`;
      if (remedy.isGenerated) return `${before}hybrid secret generate${inStack}`;
      const input = remedy.from === undefined ? "" : ` --from-file ${remedy.from}`;
      return `${before}hybrid secret set ${remedy.key.replace(/^hybrid:/, "")}${input}${inStack}`;
    }
    case "text":
      return withReferences(remedy.text, "<stack>", (found) => stack ?? found);
  }
}

export const fixOf = (remedy: Remedy): Fix => ({ remedy, fix: remedyText(remedy) });

type Placeholder = Omit<Change, "path">;

/** A value that only the owner knows. It is printed as `<description>`. */
export const placeholder = (description: string, limit?: number): Placeholder => ({
  value: `<${description}>`,
  isPlaceholder: true,
  ...(limit !== undefined && { limit }),
});

/** Makes several changes. */
export const changesFix = (changes: readonly Change[], alternative?: string): Fix =>
  fixOf({ kind: "changes", changes, ...(alternative !== undefined && { alternative }) });

/** Sets one value. `path` is below `hybrid:`. */
export const settingFix = (path: string, value: Value | Placeholder): Fix =>
  changesFix([typeof value === "object" ? { path, ...value } : { path, value }]);

/** Removes a key or an entry. */
export const removalFix = (path: string): Fix => changesFix([{ path }]);

/** An edit in words, such as "add a control plane". File and line are printed before it. */
export const editFix = (edit: string): Fix => fixOf({ kind: "edit", edit });

/** An edit in words that can remove, merge or move entries of a list. The other fixes are then printed as edits too. */
export const entryEditFix = (edit: string): Fix =>
  fixOf({ kind: "edit", edit, movesEntries: true });

/** Stores a secret. `key` includes its namespace. */
export const secretFix = (
  key: string,
  options: { readonly from?: string; readonly before?: string; readonly isGenerated?: true } = {},
): Fix => fixOf({ kind: "secret", key, ...options });

/** A step outside the stack file. */
export const textFix = (text: string): Fix => fixOf({ kind: "text", text });

/** An edit of a zone file, in words. It can move the later records of that file. */
export const zoneFileFix = (text: string): Fix => fixOf({ kind: "text", text, movesEntries: true });
