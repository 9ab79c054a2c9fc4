import { z } from "zod";
import type { ChangeRule } from "../../config/changeRules";
import { editorSchemas } from "../../config/editorSchema";
import type { Feature, Features } from "../../config/features/feature";
import { stackSchemaOf } from "../../config/features/stackSchema";
import { relationsOf } from "../../config/features/relations";
import {
  type Json,
  type JsonObject,
  isList,
  isObject,
  objectAt,
  templateText,
  textAt,
} from "../../config/json";
import { features as allFeatures } from "../../features";
import { ruleDescriptions, sectionExamples } from "./referenceTexts";

/** JSON schemas of the sections of a stack file, with defaults and descriptions. */
const sectionSchemas = (features: Features): JsonObject =>
  objectAt(
    z.toJSONSchema(stackSchemaOf(features).sections, {
      io: "input",
      unrepresentable: "any",
    }) as unknown as Json,
    "properties",
  );

/** JSON schema of a stack file, for editors. */
function stackFileSchema(features: Features): JsonObject {
  const secrets = stackSchemaOf(features).secrets.map(
    ({ key, description }) =>
      [
        key,
        {
          type: "object",
          properties: { secure: { type: "string" } },
          description: `${description} Encrypted; set it with \`hybrid secret set\`.`,
        },
      ] as const,
  );
  const sections = Object.entries(editorSchemas(features));
  return {
    $schema: "https://json-schema.org/draft/2020-12/schema",
    title: "Stack file of hybrid",
    type: "object",
    properties: {
      config: {
        type: "object",
        properties: Object.fromEntries(
          [...sections, ...secrets].map(([key, schema]) => [`hybrid:${key}`, schema]),
        ),
      },
    },
  };
}

interface Row {
  readonly path: string;
  readonly schema: JsonObject;
  readonly isRequired: boolean;
  /** The variants that have this key, such as `site: vps`. Undefined if all have it. */
  readonly condition?: string;
}

/** The variants of a map that is selected by one of its keys. */
const variantsOf = (schema: JsonObject): readonly JsonObject[] => {
  const variants = schema["oneOf"] ?? schema["anyOf"];
  return isList(variants) ? variants.filter(isObject) : [];
};

/** The key that selects a variant, with its value. */
const selectorOf = (variant: JsonObject) =>
  Object.entries(objectAt(variant, "properties")).find(
    ([key, below]) =>
      isObject(below) && below["const"] !== undefined && [variant["required"]].flat().includes(key),
  );

/** The key that selects between variants, with all its values. */
function selectorRows(path: string, schema: JsonObject): readonly Row[] {
  const selectors = variantsOf(schema)
    .map(selectorOf)
    .filter((selector) => selector !== undefined);
  const [name] = selectors[0] ?? [];
  if (name === undefined) return [];
  const values = selectors.map(([, value]) => textAt(value, "const"));
  const description = `Determines which of the keys marked with \`(${name}: …)\` apply.`;
  return [{ path: `${path}${name}`, schema: { enum: values, description }, isRequired: true }];
}

/** All keys below a schema. A map comes before its keys. */
function rowsBelow(path: string, schema: JsonObject): readonly Row[] {
  const required = isList(schema["required"]) ? schema["required"] : [];
  const own = Object.entries(objectAt(schema, "properties")).flatMap(([key, below]): Row[] => {
    if (!isObject(below) || key === selectorOf(schema)?.[0]) return [];
    const row = { path: `${path}${key}`, schema: below, isRequired: required.includes(key) };
    return [row, ...rowsBelow(`${row.path}.`, below)];
  });
  const items = schema["items"];
  const inList = isObject(items) ? rowsBelow(`${path.replace(/\.$/, "")}[].`, items) : [];
  return [...own, ...inList, ...selectorRows(path, schema), ...variantRows(path, schema)];
}

/** The keys of all variants. Variants share a row if they define its key in the same way. */
function variantRows(path: string, schema: JsonObject): readonly Row[] {
  // The short forms of a key, such as `database: postgres`, have no keys.
  const variants = variantsOf(schema).filter((one) => !("const" in one || "enum" in one));
  const rows = new Map<string, { row: Row; conditions: readonly string[] }>();
  for (const variant of variants) {
    const [name = "", value] = selectorOf(variant) ?? [];
    for (const row of rowsBelow(path, variant)) {
      const key = JSON.stringify(row);
      const earlier = rows.get(key)?.conditions ?? [];
      rows.set(key, { row, conditions: [...earlier, `${name}: ${textAt(value, "const")}`] });
    }
  }
  const maps = variants.filter((one) => "properties" in one);
  const hasSelector = maps.some((one) => selectorOf(one) !== undefined);
  return [...rows.values()].map(({ row, conditions }) => {
    if (conditions.length === maps.length) return row;
    // Without a selector, as in `subscribe`, another key can take the place of this one.
    return hasSelector
      ? { ...row, condition: conditions.join(" or ") }
      : { ...row, isRequired: false };
  });
}

const keyOf = ({ path, condition }: Row): string =>
  condition === undefined ? `\`${path}\`` : `\`${path} (${condition})\``;

function defaultOf({ schema, isRequired }: Row): string {
  if (isRequired) return "required";
  const standard = schema["default"];
  if (standard === undefined) return "";
  return isObject(standard) && Object.keys(standard).length === 0
    ? "`{}`"
    : `\`${JSON.stringify(standard)}\``;
}

function valuesOf(schema: JsonObject): string {
  const choices = schema["const"] === undefined ? schema["enum"] : [schema["const"]];
  if (isList(choices)) return choices.map((one) => `\`${templateText(one)}\``).join(", ");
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

const cell = (text: string): string => text.replaceAll("|", "\\|");

/** The path of a section's key in `changeRules`. */
const fullPath = (section: string, { path }: Row): string =>
  path.startsWith("[]") ? `${section}${path}` : `${section}.${path}`;

/** Every key of the stack file, each with whether the schema has keys below it. */
export function stackFileKeys(
  features: Features = allFeatures,
): ReadonlyMap<string, { readonly hasKeys: boolean }> {
  const paths = Object.entries(sectionSchemas(features)).flatMap(([key, schema]) => [
    key,
    ...rowsBelow("", objectAt(schema)).map((row) => fullPath(key, row)),
  ]);
  const hasKeys = (path: string): boolean =>
    paths.some((other) => other.startsWith(`${path}.`) || other.startsWith(`${path}[]`));
  return new Map(
    [...paths, ...stackSchemaOf(features).secretKeys].map((path) => [
      path,
      { hasKeys: hasKeys(path) },
    ]),
  );
}

const ruleNames: Readonly<Record<ChangeRule["kind"], string>> = {
  "in place": "In place.",
  "node by node": "Node by node.",
  upgrade: "By `hybrid upgrade`.",
  refused: "",
};

const withLinks = (text: string): string =>
  text.replaceAll(/docs\/((?:\w+\/)?([\w-]+\.md)(?:#[\w-]+)?)/g, "[$2]($1)");

/** The rule of a key, with links. Empty for a map whose keys have the rules. */
function ruleText(rule: ChangeRule | undefined): string {
  if (rule === undefined) return "";
  const { kind, note, refusal } = rule;
  const changes = refusal?.when === undefined ? "" : ` for ${refusal.when}`;
  const refused =
    refusal && `**Refused**${changes}: ${refusal.reason}. To change it, ${refusal.steps}.`;
  return withLinks([ruleNames[kind], note, refused].filter(Boolean).join(" "));
}

/** The example of a feature, indented to stand below the key of its section. */
function indented(example: string): string {
  const lines = example
    .replace(/^\s*\n/, "")
    .trimEnd()
    .split("\n");
  const margin = lines[0]?.search(/\S/) ?? 0;
  return lines.map((line) => `\n  ${line.slice(margin)}`.trimEnd() || "\n").join("");
}

/** How a feature is switched on. */
function featureNote(feature: Feature, features: Features): string {
  const { needs, isImplied } = relationsOf(feature);
  const needed = Object.entries(features)
    .filter(([, other]) => needs.includes(other))
    .map(([key]) => `[\`hybrid:${key}\`](#hybrid${key.toLowerCase()})`);
  const appKeys = Object.keys(feature.appKeys ?? {}).map((key) => `\`${key}\``);
  const charts = feature.charts.map(({ name }) => `\`${name}\``);
  const causes = [
    ...(appKeys.length === 0 ? [] : [`an application sets ${appKeys.join(" or ")}`]),
    ...(isImplied ? ["another section needs it"] : []),
  ];
  return [
    `Optional. It is off without this section${causes.length === 0 ? "" : `, unless ${causes.join(", or ")}`}.`,
    ...(needed.length === 0 ? [] : [`It needs ${needed.join(" and ")}.`]),
    ...(charts.length === 0 ? [] : [`Charts for \`hybrid:helmValues\`: ${charts.join(", ")}.`]),
  ].join(" ");
}

/** The reference of all keys in Markdown. */
function configurationReference(features: Features): string {
  const { changeRules, secrets } = stackSchemaOf(features);
  const ruleOf = (path: string): string => ruleText(changeRules[path]);
  const sections = Object.entries(sectionSchemas(features)).flatMap(([key, schema]) => {
    if (!isObject(schema)) return [];
    const rows = rowsBelow("", schema).map((row) =>
      [
        keyOf(row),
        valuesOf(row.schema),
        defaultOf(row),
        ruleOf(fullPath(key, row)),
        textAt(row.schema, "description"),
      ]
        .map(cell)
        .join(" | "),
    );
    const table = [
      "key | values | default | change | meaning",
      "--- | --- | --- | --- | ---",
      ...rows,
    ];
    const feature = features[key];
    const example =
      feature === undefined
        ? sectionExamples[key as keyof typeof sectionExamples]
        : indented(feature.example);
    return [
      `## hybrid:${key}`,
      withLinks(textAt(schema, "description")),
      ...(feature === undefined ? [] : [featureNote(feature, features)]),
      ["```yaml", `hybrid:${key}:${example}`, "```"].join("\n"),
      rows.length > 0 ? table.map((row) => `| ${row} |`).join("\n") : `Change: ${ruleOf(key)}`,
    ];
  });
  return [
    "# Configuration",
    "<!-- Generated by make schema from config/schema.ts and features/. -->",
    "Every key of the stack file. Units are part of the names: `…MiB` and `…GiB` are binary, `…Bytes` counts octets. [examples.md](examples.md) has complete files. [values.md](values.md) lists other forms of a value, such as `2Gi`.",
    "## Changes of a running cluster",
    ruleDescriptions,
    ...sections,
    "## Secrets",
    "Set each with `hybrid secret set <key> --stack <stack>`. `hybrid secret list` shows the missing ones.",
    [
      "| key | change | meaning |",
      "| --- | --- | --- |",
      ...secrets.map(
        ({ key, description }) => `| \`${key}\` | ${ruleOf(key)} | ${cell(description)} |`,
      ),
    ].join("\n"),
    "",
  ].join("\n\n");
}

/** Texts of the generated files by path. */
export const generatedFiles = (
  features: Features = allFeatures,
): Readonly<Record<string, string>> => ({
  "docs/configuration.md": configurationReference(features),
  "config/stack.schema.json": `${JSON.stringify(stackFileSchema(features), undefined, 2)}\n`,
});
