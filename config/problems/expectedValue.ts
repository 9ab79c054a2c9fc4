import { z } from "zod";

const typeNames: Readonly<Record<string, string>> = {
  array: "a list",
  boolean: "true or false",
  int: "a whole number",
  number: "a number",
  object: "a map",
  record: "a map",
  string: "a string",
};

const unitNames: Readonly<Record<string, readonly [singular: string, plural: string]>> = {
  array: ["entry", "entries"],
  string: ["character", "characters"],
};

function limitText(comparison: string, limit: number | bigint, origin: string): string {
  const [singular, plural] = unitNames[origin] ?? [];
  const unit = Number(limit) === 1 ? singular : plural;
  return unit === undefined ? `${comparison} ${limit}` : `${comparison} ${limit} ${unit}`;
}

/** The allowed values of an enum or a discriminator; none for other issues. */
export function allowedValues(issue: z.core.$ZodRawIssue | z.core.$ZodIssue): readonly string[] {
  if (issue.code === "invalid_value") return issue.values.map(String);
  if (issue.code === "invalid_union" && "options" in issue && Array.isArray(issue.options)) {
    return issue.options.map(String);
  }
  return [];
}

/** Describes the expected value where the schema has no error text of its own. */
export function expectedValue(issue: z.core.$ZodRawIssue): string | undefined {
  switch (issue.code) {
    case "invalid_type":
      return typeNames[issue.expected];
    case "invalid_value":
      return `one of ${allowedValues(issue).join(", ")}`;
    case "invalid_union":
      return allowedValues(issue).length > 0
        ? `one of ${allowedValues(issue).join(", ")}`
        : [...new Set(issue.errors.flatMap(([first]) => first?.message ?? []))].join(" or ");
    case "too_small":
      return limitText("at least", issue.minimum, issue.origin);
    case "too_big":
      return limitText(
        issue.inclusive === false ? "less than" : "at most",
        issue.maximum,
        issue.origin,
      );
    default:
      return undefined;
  }
}

/** What a schema of texts expects in place of a text; undefined if quotes around it are enough. */
export const expectedText = (schema: unknown, text: string): string | undefined =>
  schema instanceof z.ZodString
    ? schema.safeParse(text, { error: expectedValue }).error?.issues[0]?.message
    : undefined;
