import type { Feature, Features } from "../../platform/plans/feature";
import { relationsOf } from "../../platform/plans/relations";
import { stackSchemaOf } from "../../platform/settings/schema";
import { objectAt, textAt } from "../../base/json";
import { changeList, ruleText } from "./changeList";
import { rowsBelow, sectionSchemas } from "./keyRows";
import { type Key, keyOf, keyTable, originalOf } from "./keyTable";
import { compactTable, withLinks } from "./markdownTable";
import { configurationIntroduction, sectionExamples } from "./referenceTexts";

/** Owners edit these most often. Later sections refer to their keys. */
const firstSections = ["apps", "nodes", "backup"];

/** The example of a feature, indented to stand below the key of its section. */
function indented(example: string): string {
  const lines = example
    .replace(/^\s*\n/, "")
    .trimEnd()
    .split("\n");
  const margin = lines[0]?.search(/\S/) ?? 0;
  return lines.map((line) => `\n  ${line.slice(margin)}`.trimEnd() || "\n").join("");
}

const linkTo = (key: string): string => `[\`hybrid:${key}\`](#hybrid${key.toLowerCase()})`;

/** How a feature is switched on. */
function featureNote(feature: Feature, features: Features): string {
  const { needs, isImplied } = relationsOf(feature);
  const needed = Object.entries(features)
    .filter(([, candidate]) => needs.includes(candidate))
    .map(([key]) => linkTo(key));
  const appKeys = Object.keys(feature.appKeys ?? {}).map((key) => `\`${key}\``);
  const charts = feature.charts.map(({ name }) => `\`${name}\``);
  const causes = [
    ...(appKeys.length === 0 ? [] : [`an application sets ${appKeys.join(" or ")}`]),
    ...(isImplied ? ["another section needs it"] : []),
  ];
  return [
    causes.length === 0 ? "Optional." : `Optional, and also on if ${causes.join(", or ")}.`,
    ...(needed.length === 0 ? [] : [`It needs ${needed.join(" and ")}.`]),
    ...(charts.length === 0 ? [] : [`Charts: ${charts.join(", ")}.`]),
  ].join(" ");
}

/** The reference of all keys in Markdown. */
export function configurationReference(features: Features): string {
  const { changeRules, secrets } = stackSchemaOf(features);
  const ruleOf = (path: string): string => ruleText(changeRules[path]);
  const schemas = sectionSchemas(features);
  const sections = [...new Set([...firstSections, ...Object.keys(schemas)])].map((name) => ({
    name,
    keys: rowsBelow("", objectAt(schemas, name)).map((row) => keyOf(name, row)),
  }));
  const all = sections.flatMap(({ keys }) => keys);
  /** A key that refers to another section also has the rule that is stated there. */
  const ownRuleOf = (key: Key, keys: readonly Key[]): string => {
    const original = originalOf(key, all);
    const isStated =
      original !== undefined &&
      !keys.includes(original) &&
      ruleOf(original.path) === ruleOf(key.path);
    return isStated ? "" : ruleOf(key.path);
  };
  const blocks = sections.flatMap(({ name, keys }) => {
    const feature = features[name];
    const example =
      feature === undefined
        ? sectionExamples[name as keyof typeof sectionExamples]
        : indented(feature.example);
    const rules = keys
      .filter(({ path }) => path in changeRules)
      .map((key) => [key.row.path, ownRuleOf(key, keys)] as const);
    return [
      `## hybrid:${name}`,
      withLinks(textAt(schemas, name, "description")),
      ...(feature === undefined ? [] : [featureNote(feature, features)]),
      ["```yaml", `hybrid:${name}:${example}`, "```"].join("\n"),
      ...(keys.length > 0
        ? [keyTable(keys, all), ...changeList(new Map(rules))]
        : [`Changes: ${ruleOf(name)}`]),
    ];
  });
  return `${[
    configurationIntroduction,
    ...blocks,
    "## Secrets",
    "Set each with `hybrid secret set <key>`. `hybrid secret list` shows the missing ones.",
    compactTable(
      ["key", "meaning"],
      secrets.map(({ key, description }) => [`\`${key}\``, description]),
    ),
    ...changeList(new Map(secrets.map(({ key }) => [key, ruleOf(key)]))),
  ].join("\n\n")}\n`;
}
