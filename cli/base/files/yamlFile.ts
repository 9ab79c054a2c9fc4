import { visit } from "yaml";
import { z } from "zod";
import { isUnquoted, tagProblem } from "../../../platform/stackFile/changedValues";
import { allowedValues } from "../../../config/problems/expectedValue";
import { messageOf } from "../../../base/messageOf";
import { nearest, nearestKey } from "../../../base/nearest";
import { formatValue } from "../../../config/problems/problem";
import { knownKeys } from "../../../config/sections/values/schemaTree";
import { engineNumber, engineTimestamp } from "../../../platform/stackFile/unquotedValues";
import { valueAtPath } from "../../../base/values";
import { sizeError } from "../../../config/file/yamlLimits";
import { decodeText } from "../../../base/text";
import { parseYaml, type Path } from "../../../config/file/yamlText";

/** The content of a YAML file. `problems` are syntax errors, one line each. */
export interface YamlFile {
  readonly value: unknown;
  readonly problems: readonly string[];
  /** Line of a value. For a missing value, the line of its parent; undefined for a missing top-level key. */
  readonly lineOf: (path: Path) => number | undefined;
}

/** Reads the bytes of a YAML file with any line ends, in UTF-8, or in UTF-16 with a byte order mark. */
export function readYaml(bytes: Uint8Array): YamlFile {
  const failed = (...problems: readonly string[]): YamlFile => ({
    value: undefined,
    problems,
    lineOf: () => 1,
  });
  const tooLarge = sizeError(bytes.length);
  if (tooLarge !== undefined) return failed(tooLarge);
  let text: string;
  try {
    text = decodeText(Buffer.from(bytes), { ignoresComments: true }).replaceAll(/\r\n?/g, "\n");
  } catch (error) {
    return failed(messageOf(error));
  }
  const { document, errors, duplicates, lineOf, lineOfNode } = parseYaml(text);
  if (errors.length > 0) return failed(...errors);
  const tags: string[] = [];
  // Numbers and dates are spelt as in a stack file. The engine does not read these files, so 030 is 30.
  visit(document, {
    Scalar: (key, scalar) => {
      // The value may be a password.
      if (tagProblem(scalar) !== undefined) {
        tags.push(
          `line ${lineOfNode(scalar)}: YAML drops a word that begins with !. Fix: put the text in quotes`,
        );
      }
      if (key === "key" || !isUnquoted(scalar) || typeof scalar.value !== "string") return;
      const { value } = scalar;
      scalar.value = engineTimestamp(value) ?? engineNumber(value.replace(/^0[0_]*/, "")) ?? value;
    },
  });
  const problems = duplicates.map(
    ({ line, path, message, fix }) =>
      `line ${line}: ${z.core.toDotPath(path)}: ${message}. Fix: ${fix}`,
  );
  if (tags.length > 0) return failed(...tags);
  // `parseYaml` has limited the size of all aliases.
  return { value: document.toJS({ maxAliasCount: -1 }) as unknown, problems, lineOf };
}

/** Private keys, and passwords in the connection string of a remote. */
const secrets = [
  /(AGE-SECRET-KEY-1)[^\s"]+/gi,
  /([,:](?:pass|password|token|secret_access_key|key|client_secret|sas_url)=)[^,:"]+/gi,
];

const show = (value: unknown): string =>
  secrets.reduce((text, secret) => text.replaceAll(secret, "$1***"), formatValue(value));

/** The correct value if only its type or letter case is wrong. */
function correctedValue(issue: z.core.$ZodIssue, value: unknown): string | undefined {
  if (typeof value !== "string") return undefined;
  const isNumber = issue.code === "invalid_type" && ["int", "number"].includes(issue.expected);
  if (isNumber && /^\s*\d+\s*$/.test(value)) return `${value.trim()} without quotes`;
  return nearest(value, allowedValues(issue));
}

interface Problem {
  readonly path: Path;
  readonly text: string;
}

/** @param isSet whether the file has the suggested key too */
function unknownKeyFix(suggestion: string | undefined, isSet: boolean): string {
  if (suggestion === undefined) return "remove it";
  if (isSet) return `move what you need to ${suggestion}, then remove this key`;
  return `rename it to ${suggestion}`;
}

function problemsOf(
  schema: z.ZodType,
  value: unknown,
  issue: z.core.$ZodIssue,
  fixes: Readonly<Record<string, string>>,
): readonly Problem[] {
  const { path, message } = issue;
  if (issue.code === "unrecognized_keys") {
    const known = knownKeys(schema, value, path);
    return issue.keys.map((key) => {
      const suggestion = nearestKey(key, known);
      const isSet = valueAtPath(value, [...path, suggestion ?? key]) !== undefined;
      const fix = unknownKeyFix(suggestion, isSet);
      const text = `unknown key, expected one of ${known.join(", ")}. Fix: ${fix}`;
      return { path: [...path, key], text };
    });
  }
  const found = valueAtPath(value, path);
  const got = found === undefined ? "nothing" : show(found);
  const corrected = correctedValue(issue, found);
  const key = path.findLast((part) => typeof part === "string") ?? "";
  const fix =
    corrected === undefined ? (fixes[key] ?? `set it to ${message}`) : `write ${corrected}`;
  return [{ path, text: `expected ${message}, got ${got}. Fix: ${fix}` }];
}

/**
 * Formats the errors of a schema by line: `line 4: keep.count: expected at least 1, got 0. Fix: …`.
 *
 * @param schema whose messages complete the sentence "expected …"
 * @param fixes by the name of the key
 */
export const schemaProblems = (
  schema: z.ZodType,
  { value, lineOf }: Pick<YamlFile, "value" | "lineOf">,
  issues: readonly z.core.$ZodIssue[],
  fixes: Readonly<Record<string, string>>,
): readonly string[] =>
  issues
    .flatMap((issue) => problemsOf(schema, value, issue, fixes))
    .toSorted((first, second) => (lineOf(first.path) ?? 0) - (lineOf(second.path) ?? 0))
    .map(({ path, text }) => {
      const line = lineOf(path);
      return [...(line === undefined ? [] : [`line ${line}`]), z.core.toDotPath(path), text]
        .filter((part) => part !== "")
        .join(": ");
    });
