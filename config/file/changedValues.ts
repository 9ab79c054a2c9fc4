import { isNode, isScalar, type Node, Scalar, visit } from "yaml";
import { z } from "zod";
import { coreTag, isRewrittenAsBlock } from "./engineSyntax";
import { stackSchemaOf } from "../sections/stackSchema";
import { editFix } from "../problems/fix";
import { formatValue, type Problem } from "../problems/problem";
import { schemaAt } from "../sections/values/schemaTree";
import { holdsAppSecrets, isEncrypted } from "../base/secrets/coreSecrets";
import { shortKey } from "./stackKeys";
import type { ParsedStackFile } from "./parsedStackFile";
import { type Finding, keyProblem, unquotedProblem } from "./unquotedValues";
import { parseYaml, type Path, pathOf } from "./yamlText";

/* Keys and values that do not reach the program as they are written. */

type StackText = Omit<ParsedStackFile, "problems">;

/** Whether the engine derives the type of a scalar from its text. */
export const isUnquoted = (node: unknown): node is Scalar =>
  isScalar(node) &&
  (node.tag === undefined
    ? node.type === Scalar.PLAIN
    : ["int", "float", "timestamp"].includes(coreTag(node) ?? ""));

/** Paths of all scalars and encrypted values below a value. */
export function leafPaths(value: unknown, path: Path = []): readonly Path[] {
  if (typeof value !== "object" || value === null || isEncrypted(value)) return [path];
  const entries = Array.isArray(value) ? [...value.entries()] : Object.entries(value);
  return entries.flatMap(([key, below]) => leafPaths(below, [...path, key]));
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
  if (typeof value !== "string" || !/^[\n\u2028\u2029]/.test(value)) return undefined;
  if (!isRewrittenAsBlock(value)) return undefined;
  return {
    message: `got ${formatValue(value)}, whose empty first line Pulumi removes`,
    fix: "remove the empty line; a file beside the stack file keeps it (docs/stack-file.md)",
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

/** An unknown key of the namespace may be a misspelt secret. */
const mayBeSecret = (path: Path): boolean =>
  path.length < 2 || (holdsAppSecrets(path) && path.slice(2).join() !== "pullSecret,username");

function valueProblems({ sections, features, yaml, documentPath }: StackText): readonly Problem[] {
  const root = stackSchemaOf(features).sections;
  return leafPaths(sections).flatMap((path): Problem[] => {
    const node = yaml.nodeAt(documentPath(path));
    if (mayBeSecret(path) || !isScalar(node)) return [];
    const found =
      tagProblem(node) ??
      firstLineProblem(node) ??
      (isUnquoted(node)
        ? unquotedProblem(node.source ?? "", path, schemaAt(root, sections, path)?.schema)
        : undefined);
    return found === undefined ? [] : [problemAt(path, yaml.lineOfNode(node), found)];
  });
}

/** Numbers in the sections that are written as JSON text, which the program parses itself. */
function jsonProblems({ sections, features, yaml, documentPath }: StackText): readonly Problem[] {
  const root = stackSchemaOf(features).sections;
  return Object.entries(sections).flatMap(([section, value]) => {
    const text = yaml.nodeAt(documentPath([section]));
    if (!isScalar(text) || typeof text.value !== "string" || typeof value !== "object") return [];
    const json = parseYaml(text.value);
    return leafPaths(value, [section]).flatMap((path) => {
      const node = json.nodeAt(path.slice(1));
      if (mayBeSecret(path) || !isScalar(node) || typeof node.value !== "number") return [];
      const schema = schemaAt(root, sections, path)?.schema;
      const found = unquotedProblem(node.source ?? "", path, schema);
      return found === undefined ? [] : [problemAt(path, yaml.lineOfNode(text), found)];
    });
  });
}

/** Keys, and tags of maps and lists. Those of an anchor outside `config` count too. */
function structureProblems({ sections, yaml }: StackText): readonly Problem[] {
  const problems: Problem[] = [];
  visit(yaml.document, {
    Node: (role, node, ancestors) => {
      if (isScalar(node) && role !== "key") return;
      const found =
        tagProblem(node) ?? (isUnquoted(node) ? keyProblem(node.source ?? "") : undefined);
      if (found === undefined) return;
      const [root = "", key = "", ...below] = pathOf(ancestors, node);
      const section = shortKey(String(key));
      const path = root === "config" ? [section, ...below] : [root, key, ...below];
      const isUsed =
        root === "config"
          ? section in sections
          : ancestors.some((one) => isNode(one) && one.anchor !== undefined);
      if (isUsed && !mayBeSecret(path))
        problems.push(problemAt(path, yaml.lineOfNode(node), found));
    },
  });
  return problems;
}

export const changedValueProblems = (file: StackText): readonly Problem[] => [
  ...structureProblems(file),
  ...valueProblems(file),
  ...jsonProblems(file),
];
