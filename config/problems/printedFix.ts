import { isCollection, isScalar, isSeq } from "yaml";
import { type Change, changeCommand, type Remedy, remedyText } from "./fix";
import { parsePath, type Problem, remedyOf } from "./problem";
import { isEncrypted } from "../base/secrets/coreSecrets";
import type { ParsedStackFile } from "../file/parsedStackFile";
import { isInCode, keyName } from "./wording";

/** Whether the file shows that its stack exists. Render, preview and lab work without `pulumi stack init`. */
const hasStack = ({ yaml, config }: ParsedStackFile): boolean =>
  ["encryptionsalt", "secretsprovider"].some((key) => yaml.nodeAt([key]) !== undefined) ||
  Object.values(config).some(isEncrypted);

/** Whether `pulumi config` makes a change correctly, and leaves the rest of the file as it is. */
function commandWorks({ path, value }: Change, file: ParsedStackFile): boolean {
  if (!hasStack(file)) return false;
  // It writes all values again as it has read them: 02101 becomes 1089.
  if (file.problems.some(({ line, isWarning }) => line !== undefined && !isWarning)) return false;
  const keys = parsePath(path);
  // It cannot change a part of JSON text, or of a value that only `cleanForm` makes a list or a map.
  const isReachable = keys.slice(1).every((key, index) => {
    const parent = file.yaml.nodeAt(file.documentPath(keys.slice(0, index + 1)));
    return (
      parent === undefined || (isCollection(parent) && isSeq(parent) === (typeof key === "number"))
    );
  });
  if (!isReachable) return false;
  // Later entries of a list would get other comments, and other indices than the next fix names.
  if (value === undefined) return typeof keys.at(-1) !== "number";
  // It keeps existing quotes.
  const node = file.yaml.nodeAt(file.documentPath(keys));
  return typeof value === "string" || !isScalar(node) || node.type === "PLAIN";
}

/** Whether a remedy is printed as a `pulumi config` command. */
export const printsCommand = (remedy: Remedy, file?: ParsedStackFile): boolean =>
  remedy.kind === "changes"
    ? file === undefined || remedy.changes.every((change) => commandWorks(change, file))
    : remedy.kind === "secret";

const editOf = (key: string, { value, isPlaceholder }: Change): string =>
  value === undefined
    ? `remove ${key}`
    : `set ${key} to ${isPlaceholder ? String(value) : JSON.stringify(value)}`;

/** A change as an edit in words. */
export const editFor = (change: Change): string => editOf(`hybrid:${change.path}`, change);

/** A change as a command, or as an edit of settings in code. */
export const printedChange = (change: Change, stack?: string): string =>
  isInCode() ? editOf(keyName(change.path), change) : changeCommand(change, stack);

/** A remedy for settings in code. @param nameOf gives the argument that has a path */
export function fixInCode(remedy: Remedy, nameOf: (path: string) => string = keyName): string {
  if (remedy.kind === "edit") return `in the settings, ${remedy.edit}`;
  if (remedy.kind === "changes") {
    const edits = remedy.changes.map((one) => editOf(nameOf(one.path), one)).join("; ");
    return remedy.alternative === undefined ? edits : `${remedy.alternative}, or ${edits}`;
  }
  if (remedy.kind === "text" || remedy.isGenerated) return remedyText(remedy);
  const { before, key, from } = remedy;
  return `${before ? `${before}: ` : ""}pulumi config set --secret ${key}${from ? ` < ${from}` : ""}`;
}

/** The fix of a problem as an edit that names file and line; undefined if it changes no setting. */
export function printedEdit(
  problem: Problem,
  stack?: string,
  file?: ParsedStackFile,
): string | undefined {
  const remedy = remedyOf(problem);
  const name = stack === undefined ? "the stack file" : `Pulumi.${stack}.yaml`;
  const place = (path: string): string =>
    file === undefined
      ? `in ${name}`
      : `in line ${problem.line ?? file.yaml.lineOf(file.documentPath(parsePath(path))) ?? 1} of ${name}`;
  if (remedy.kind === "edit") return `${place(problem.path)}, ${remedy.edit}`;
  if (remedy.kind !== "changes" || remedy.changes.length === 0) return undefined;
  const edit = (change: Change): string => {
    const [, list = change.path, index] = /(.*)\[(\d+)\]$/.exec(change.path) ?? [];
    const node = file?.yaml.nodeAt(file.documentPath(parsePath(list)));
    // The index of a new entry is wrong once another fix has removed one.
    return isSeq(node) && node.items.length === Number(index)
      ? `${place(list)}, add ${JSON.stringify(change.value)} to hybrid:${list}`
      : `${place(change.path)}, ${editFor(change)}`;
  };
  const edits = remedy.changes.map(edit).join("; ");
  return remedy.alternative === undefined ? edits : `${remedy.alternative}, or ${edits}`;
}

/** The fix of a problem in one stack: a command that names the stack, or an edit that names file and line. */
export function printedFix(problem: Problem, stack?: string, file?: ParsedStackFile): string {
  const remedy = remedyOf(problem, stack);
  if (file === undefined && isInCode()) return fixInCode(remedy);
  const edit = printsCommand(remedy, file) ? undefined : printedEdit(problem, stack, file);
  return edit ?? remedyText(remedy, stack);
}
