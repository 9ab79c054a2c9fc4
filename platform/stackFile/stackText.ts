import { visit } from "yaml";
import { FixableError } from "../../base/fixableError";
import { type ProgramFacts, programKey } from "../../config/file/programFacts";
import { changedValueProblems, isUnquoted } from "./changedValues";
import {
  configBytes,
  configSizeFix,
  labelOf,
  largestKeys,
  maximumConfigBytes,
  warningConfigBytes,
} from "./configSize";
import { coreTag, engineSyntaxErrors } from "./engineSyntax";
import type { Features } from "../plans/feature";
import { stackSchemaOf, smallestSection } from "../settings/schema";
import { editFix, textFix } from "../../config/problems/fix";
import type { Entries } from "../../config/file/stackDocument";
import type { Problem } from "../../config/problems/problem";
import { clearSecretProblems, namespaceProblems, topLevelProblems } from "./stackKeys";
import { fullKey, namespace, parseSection, shortKey } from "../../config/file/configKeys";
import { engineNumber, engineTimestamp } from "./unquotedValues";
import { isRecord } from "../../base/values";
import { formatCount } from "../../config/file/yamlLimits";
import { parseYaml, type Path, type YamlText } from "../../config/file/yamlText";
import type { ParsedStackFile } from "./parsedStackFile";

/** The value of a document, with unquoted numbers and dates as the engine reads them. */
function engineValue({ document }: YamlText): unknown {
  visit(document, {
    Scalar: (key, scalar) => {
      const { source = "", value } = scalar;
      if (coreTag(scalar) === "binary") scalar.value = Buffer.from(source, "base64").toString();
      if (key === "key" || !isUnquoted(scalar)) return;
      // A commit hash such as 123e4567 is too large for a number, and stays a text.
      const other = typeof value === "number" ? source : value;
      scalar.value = engineTimestamp(source) ?? engineNumber(source) ?? other;
    },
  });
  // `parseYaml` has limited the size of all aliases.
  return document.toJS({ maxAliasCount: -1 });
}

/**
 * A warning if the configuration is close to what the engine can pass to the program.
 *
 * @throws Error with the largest keys, if it is larger
 */
function sizeProblems({
  config,
  yaml,
  documentPath,
}: Omit<ParsedStackFile, "problems">): Problem[] {
  const bytes = configBytes(config);
  if (bytes <= warningConfigBytes) return [];
  const sizes = `at most ${formatCount(maximumConfigBytes)} bytes (128 KiB), which Pulumi can pass to a program, got ${formatCount(bytes)}`;
  const keys = `largest keys: ${largestKeys(config, (path) => yaml.lineOf(documentPath(path)))}`;
  if (bytes > maximumConfigBytes) {
    throw new FixableError(`config: expected ${sizes}; ${keys}`, configSizeFix);
  }
  const message = `is close to its limit of ${sizes}; ${keys}`;
  return [{ path: "config", label: "config", message, ...textFix(configSizeFix), isWarning: true }];
}

/** Pulumi passes a section without a value as if it were absent. */
const emptyFeatureProblems = (sections: Entries, features: Features = {}): readonly Problem[] =>
  Object.entries(features)
    .filter(([key]) => key in sections && sections[key] === undefined)
    .map(([path, feature]) => ({
      path,
      message: "is empty, which does not switch the feature on",
      ...editFix(`write hybrid:${path}: ${smallestSection(feature)}, or remove the key`),
      isWarning: true,
    }));

const duplicateProblems = ({ duplicates }: YamlText): readonly Problem[] =>
  duplicates.map(({ path, message, fix, line }) => {
    const [root = "", key = root, ...below] = path;
    const label = labelOf([key, ...below]);
    return { path: shortKey(label), label, message, line, ...editFix(fix) };
  });

function mapOf(value: unknown, line = 1): Entries {
  if (value === undefined || value === null) return {};
  if (isRecord(value)) return value;
  throw new FixableError(
    `line ${line}: expected a map, got a ${Array.isArray(value) ? "list" : "text"}`,
    'write a line "config:", and indent sections such as "hybrid:cluster:" below it',
  );
}

/**
 * Parses the text of a stack file as the Pulumi engine does.
 *
 * @throws Error with the line, if the engine cannot read the text, or if it exceeds a limit
 */
export function parseStackFile(text: string, features?: Features): ParsedStackFile {
  const yaml = parseYaml(text);
  const errors = yaml.errors.length > 0 ? yaml.errors : engineSyntaxErrors(text, yaml);
  if (errors.length > 0) throw new Error(errors.join("\n"));
  const root = mapOf(engineValue(yaml));
  const written = mapOf(root["config"], yaml.lineOf(["config"]));
  const config = Object.fromEntries(
    Object.entries(written).map(([key, value]) => [fullKey(key), value]),
  );
  const program = parseSection(config[programKey]) as ProgramFacts | undefined;
  const isSection = (key: string): boolean =>
    key.startsWith(`${namespace}:`) &&
    (program === undefined || [...program.sections, "policy"].includes(shortKey(key)));
  const sections = Object.fromEntries(
    Object.entries(config)
      .filter(([key]) => isSection(key))
      .map(([key, value]) => [shortKey(key), parseSection(value)] as const)
      .filter(([key]) => !stackSchemaOf(features).secretKeys.includes(key)),
  );
  const writtenKeys = new Map(Object.keys(written).map((key) => [fullKey(key), key]));
  const documentPath = ([section = "", ...below]: Path): Path => {
    const key = fullKey(String(section));
    return ["config", writtenKeys.get(key) ?? key, ...below];
  };
  const file = { config, sections, features, text, yaml, documentPath };
  const inClear = clearSecretProblems(config, sections["apps"], features);
  // The other checks are about a text that an owner has typed.
  if (program !== undefined) return { ...file, program, problems: inClear };
  const problems = [
    ...sizeProblems(file),
    ...topLevelProblems(root, yaml, features),
    ...duplicateProblems(yaml),
    ...namespaceProblems(written, yaml, features),
    ...emptyFeatureProblems(sections, features),
    ...changedValueProblems(file),
    ...inClear,
  ];
  return { ...file, problems };
}

/** By the features with which it was parsed. */
const lastParsed = new Map<Features | undefined, ParsedStackFile>();

/** `parseStackFile` for callers that only read the result. A command reads its stack file many times, and parsing is slow. */
export function sharedStackFile(text: string, features?: Features): ParsedStackFile {
  const last = lastParsed.get(features);
  const file = last?.text === text ? last : parseStackFile(text, features);
  lastParsed.set(features, file);
  return file;
}
