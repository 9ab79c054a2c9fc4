import { isCollection, isScalar, isSeq } from "yaml";
import {
  type Change,
  changeCommand,
  editOf,
  isChangeOfCode,
  joinEdits,
  type Remedy,
  remedyText,
} from "./fix";
import { isError, parsePath, type Problem } from "./problem";
import { isEncrypted } from "../names/coreSecrets";
import { isCommandForCode, isInCode, keyName, staysInConfig } from "./wording";
import type { StackDocument } from "../file/stackDocument";

type Keys = ReturnType<typeof parsePath>;

const nodeAt = (file: StackDocument, keys: Keys): unknown =>
  file.yaml.nodeAt(file.documentPath(keys));

/** Whether the file shows that its stack exists. Render, preview and lab work without `pulumi stack init`. */
const hasStack = ({ yaml, config }: StackDocument): boolean =>
  ["encryptionsalt", "secretsprovider"].some((key) => yaml.nodeAt([key]) !== undefined) ||
  Object.values(config).some(isEncrypted);

/** `pulumi config` writes all values again as it has read them: 02101 becomes 1089. */
const hasErrorInText = ({ problems }: StackDocument): boolean =>
  problems.filter(isError).some(({ line }) => line !== undefined);

/** `pulumi config` cannot change a part of JSON text, or of a value that only `cleanForm` makes a list or a map. */
const isReachable = (keys: Keys, file: StackDocument): boolean =>
  keys.slice(1).every((key, index) => {
    const parent = nodeAt(file, keys.slice(0, index + 1));
    if (parent === undefined) return true;
    const needsList = typeof key === "number";
    return isCollection(parent) && isSeq(parent) === needsList;
  });

const isWrittenAsText = (node: unknown): boolean => isScalar(node) && node.type !== "PLAIN";

/** Whether `pulumi config` makes a change correctly, and leaves the rest of the file as it is. */
function commandWorks({ path, value }: Change, file: StackDocument): boolean {
  const keys = parsePath(path);
  if (!hasStack(file) || hasErrorInText(file) || !isReachable(keys, file)) return false;
  // Later entries of a list would get other comments, and other indices than the next fix names.
  if (value === undefined) return typeof keys.at(-1) !== "number";
  // It keeps existing quotes, which would make a text of a number or a boolean.
  return typeof value === "string" || !isWrittenAsText(nodeAt(file, keys));
}

/** Whether a remedy is printed as a `pulumi config` command. */
export function printsCommand(remedy: Remedy, file?: StackDocument): boolean {
  if (remedy.kind !== "changes") return remedy.kind === "secret";
  return file === undefined || remedy.changes.every((change) => commandWorks(change, file));
}

/** A change as an edit in words. */
export const editFor = (change: Change): string => editOf(`hybrid:${change.path}`, change);

/** A change as a command, or as an edit of settings in code. */
export const printedChange = (change: Change, stack?: string): string =>
  isChangeOfCode(change) ? editOf(keyName(change.path), change) : changeCommand(change, stack);

/** No command of `hybrid` works on an inline program, or on one with several clusters. */
function secretFixInCode({ before, key, from }: Extract<Remedy, { kind: "secret" }>): string {
  const earlierStep = before ? `${before}: ` : "";
  const input = from ? ` < ${from}` : "";
  return `${earlierStep}pulumi config set --secret ${key}${input}`;
}

/** A remedy for settings in code. @param nameOf gives the argument that has a path */
export function fixInCode(remedy: Remedy, nameOf: (path: string) => string = keyName): string {
  switch (remedy.kind) {
    case "edit":
      return `in the settings, ${remedy.edit}`;
    case "changes": {
      const edits = remedy.changes.map((change) => editOf(nameOf(change.path), change));
      return joinEdits(edits, remedy.alternative);
    }
    case "secret":
      return remedy.isGenerated ? remedyText(remedy) : secretFixInCode(remedy);
    case "text":
      return remedyText(remedy);
  }
}

/** The path of the list to which a change appends an entry. Undefined for any other change. */
function extendedList({ path }: Change, file: StackDocument | undefined): string | undefined {
  const [, list, index] = /(.*)\[(\d+)\]$/.exec(path) ?? [];
  if (list === undefined || file === undefined) return undefined;
  const node = nodeAt(file, parsePath(list));
  return isSeq(node) && node.items.length === Number(index) ? list : undefined;
}

/** The fix of a problem as an edit that names file and line; undefined if it changes no setting. */
export function printedEdit(
  problem: Problem,
  stack?: string,
  file?: StackDocument,
): string | undefined {
  const fileName = stack === undefined ? "the stack file" : `Pulumi.${stack}.yaml`;
  const placeOf = (path: string): string => {
    if (file === undefined) return `in ${fileName}`;
    const line = problem.line ?? file.yaml.lineOf(file.documentPath(parsePath(path))) ?? 1;
    return `in line ${line} of ${fileName}`;
  };
  const editWithPlace = (change: Change): string => {
    const list = extendedList(change, file);
    if (list === undefined) return `${placeOf(change.path)}, ${editFor(change)}`;
    // The index of a new entry is wrong once another fix has removed one.
    return `${placeOf(list)}, add ${JSON.stringify(change.value)} to hybrid:${list}`;
  };

  const { remedy } = problem;
  if (remedy.kind === "edit") return `${placeOf(problem.path)}, ${remedy.edit}`;
  if (remedy.kind !== "changes" || remedy.changes.length === 0) return undefined;
  return joinEdits(remedy.changes.map(editWithPlace), remedy.alternative);
}

/** A program has no lines to name. Its secrets and `hybrid:policy` are in the stack's configuration. */
function programFix(problem: Problem, stack: string | undefined): string {
  const { remedy, path } = problem;
  if (remedy.kind === "edit" && staysInConfig(path))
    return `in ${stack === undefined ? "the stack's configuration" : `Pulumi.${stack}.yaml`}, ${remedy.edit}`;
  const avoidsCommand = remedy.kind === "secret" && !isCommandForCode();
  return remedy.kind === "edit" || avoidsCommand ? fixInCode(remedy) : remedyText(remedy, stack);
}

/** The fix of a problem in one stack: a command that names the stack, or an edit that names file and line. */
export function printedFix(problem: Problem, stack?: string, file?: StackDocument): string {
  const { remedy } = problem;
  if (isInCode()) return programFix(problem, stack);
  if (printsCommand(remedy, file)) return remedyText(remedy, stack);
  return printedEdit(problem, stack, file) ?? remedyText(remedy, stack);
}
