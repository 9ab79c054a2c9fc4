import { isNode, isScalar, type Node, Scalar, visit } from "yaml";
import { z } from "zod";
import { coreTag, isRewrittenAsBlock } from "./engineSyntax";
import { stackSchemaOf } from "../settings/schema";
import { editFix } from "../../config/problems/fix";
import { formatValue, type Problem } from "../../config/problems/problem";
import { schemaAt } from "../../config/sections/values/schemaTree";
import { holdsAppSecrets } from "../../config/names/coreSecrets";
import { leafPaths, shortKey } from "../../config/file/configKeys";
import type { ParsedStackFile } from "./parsedStackFile";
import { type Finding, keyProblem, unquotedProblem } from "./unquotedValues";
import { parseYaml, type Path, pathOf } from "../../config/file/yamlText";

/* Keys and values that do not reach the program as they are written. */

type StackText = Omit<ParsedStackFile, "problems">;

/** Whether the engine derives the type of a scalar from its text. */
export function isUnquoted(node: unknown): node is Scalar {
  if (!isScalar(node)) return false;
  if (node.tag === undefined) return node.type === Scalar.PLAIN;
  const tag = coreTag(node);
  return tag === "int" || tag === "float" || tag === "timestamp";
}

/** YAML reads a leading `!` as a tag, which the engine drops. */
export function tagProblem(node: Node): Finding | undefined {
  if (node.tag === undefined || coreTag(node) !== undefined) return undefined;
  const tag = node.tag.replace("tag:yaml.org,2002:", "!!");
  if (!isScalar(node)) {
    return {
      message: `got the tag ${tag}, which is ignored`,
      fix: `remove ${tag}`,
      isWarning: true,
    };
  }
  const written = `${tag} ${node.source ?? ""}`.trim();
  return {
    message: `expected a value, got ${written}, of which YAML reads ${tag} as a tag and drops it`,
    fix: `write ${JSON.stringify(written)}, or remove ${tag}`,
  };
}

function firstLineProblem({ value }: Scalar): Finding | undefined {
  const startsWithEmptyLine = typeof value === "string" && /^[\n\u2028\u2029]/.test(value);
  if (!startsWithEmptyLine || !isRewrittenAsBlock(value)) return undefined;
  return {
    message: `got ${formatValue(value)}, whose empty first line Pulumi removes`,
    fix: "remove the empty line; a file beside the stack file keeps it (docs/reference/stack-file.md)",
    isWarning: true,
  };
}

const problemAt = (path: Path, line: number, found: Finding): Problem => ({
  ...found,
  path: z.core.toDotPath(path),
  line,
  ...editFix(found.fix),
  isMisread: true,
});

/** A message prints the value, so a secret gets none. */
function mayBeSecret(path: Path): boolean {
  // An unknown key of the namespace may be a misspelt secret.
  if (path.length < 2) return true;
  const isUserName = path.slice(2).join() === "pullSecret,username";
  return holdsAppSecrets(path) && !isUserName;
}

/** Undefined in a map without a schema. */
const schemaOfPath = ({ sections, features }: StackText, path: Path): z.ZodType | undefined =>
  schemaAt(stackSchemaOf(features).sections, sections, path)?.schema;

function scalarProblem(file: StackText, node: Scalar, path: Path): Finding | undefined {
  const found = tagProblem(node) ?? firstLineProblem(node);
  if (found !== undefined || !isUnquoted(node)) return found;
  return unquotedProblem(node.source ?? "", path, schemaOfPath(file, path));
}

function valueProblems(file: StackText): readonly Problem[] {
  const { sections, yaml, documentPath } = file;
  return leafPaths(sections).flatMap((path) => {
    const node = yaml.nodeAt(documentPath(path));
    if (mayBeSecret(path) || !isScalar(node)) return [];
    const found = scalarProblem(file, node, path);
    return found === undefined ? [] : [problemAt(path, yaml.lineOfNode(node), found)];
  });
}

/** The numbers of a section that is written as JSON text, which the program parses itself. */
function jsonProblems(file: StackText, section: string): readonly Problem[] {
  const { sections, yaml, documentPath } = file;
  const text = yaml.nodeAt(documentPath([section]));
  if (!isScalar(text) || typeof text.value !== "string") return [];
  const parsed = sections[section];
  if (typeof parsed !== "object") return [];

  const json = parseYaml(text.value);
  return leafPaths(parsed, [section]).flatMap((path) => {
    const node = json.nodeAt(path.slice(1));
    const isNumber = isScalar(node) && typeof node.value === "number";
    if (mayBeSecret(path) || !isNumber) return [];
    const found = unquotedProblem(node.source ?? "", path, schemaOfPath(file, path));
    return found === undefined ? [] : [problemAt(path, yaml.lineOfNode(text), found)];
  });
}

const keyOrTagProblem = (node: Node): Finding | undefined =>
  tagProblem(node) ?? (isUnquoted(node) ? keyProblem(node.source ?? "") : undefined);

const hasAnchor = (node: unknown): boolean => isNode(node) && node.anchor !== undefined;

/** The path of a node in a message. Undefined if the node cannot reach the program. */
function usedPath(
  { sections }: StackText,
  node: Node,
  ancestors: Parameters<typeof pathOf>[0],
): Path | undefined {
  const [root = "", key = "", ...below] = pathOf(ancestors, node);
  // Outside `config`, only an alias can use a node.
  if (root !== "config") return ancestors.some(hasAnchor) ? [root, key, ...below] : undefined;
  const section = shortKey(String(key));
  return section in sections ? [section, ...below] : undefined;
}

/** Keys, and tags of maps and lists. */
function structureProblems(file: StackText): readonly Problem[] {
  const problems: Problem[] = [];
  visit(file.yaml.document, {
    Node: (role, node, ancestors) => {
      const isScalarValue = isScalar(node) && role !== "key";
      if (isScalarValue) return;
      const found = keyOrTagProblem(node);
      if (found === undefined) return;
      const path = usedPath(file, node, ancestors);
      if (path === undefined || mayBeSecret(path)) return;
      problems.push(problemAt(path, file.yaml.lineOfNode(node), found));
    },
  });
  return problems;
}

export const changedValueProblems = (file: StackText): readonly Problem[] => [
  ...structureProblems(file),
  ...valueProblems(file),
  ...Object.keys(file.sections).flatMap((section) => jsonProblems(file, section)),
];
