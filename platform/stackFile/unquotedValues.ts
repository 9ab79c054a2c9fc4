import { z } from "zod";
import { expectedText } from "../../config/problems/expectedValue";
import { day } from "../../config/sections/values/formats";
import type { Problem } from "../../config/problems/problem";
import type { Path } from "../../config/file/yamlText";

/* The engine reads YAML with gopkg.in/yaml.v3, which knows more numbers and dates than YAML 1.2. */

/** After a leading dot, the engine accepts an underscore only between digits. */
const startsAsNumber = /^([-+\d]|\.\d+(_\d+)*(e[-+]?\d+)?$)/i;
const prefixedInteger = /^(0x[\da-f]+|0o[0-7]+|0b[01]+)$/i;
const decimalNumber = /^(\.\d+|\d+(\.\d*)?)(e[-+]?\d+)?$/i;
const octalWithoutPrefix = /^0[0-7]+$/;
const integerWithLeadingZero = /^[-+]?0[\d_]+$/;
const decimalInteger = /^[-+]?[\d_]+$/;
const capitalBoolean = /^(True|TRUE|False|FALSE)$/;
const nullWord = /^(~|null|Null|NULL|)$/;

/** The value of a number without its sign and its underscores. */
function magnitudeOf(digits: string): number | undefined {
  if (octalWithoutPrefix.test(digits)) return parseInt(digits, 8);
  if (decimalNumber.test(digits)) return Number(digits);
  const fits64Bits = prefixedInteger.test(digits) && Number(digits) <= 2 ** 64;
  return fits64Bits ? Number(digits) : undefined;
}

/** The number that the engine reads in an unquoted text. */
export function engineNumber(source: string): number | undefined {
  if (!startsAsNumber.test(source)) return undefined;
  const magnitude = magnitudeOf(source.replace(/^[-+]/, "").replaceAll("_", ""));
  if (magnitude === undefined || !Number.isFinite(magnitude)) return undefined;
  // The subtraction gives 0 for "-0".
  return source.startsWith("-") ? 0 - magnitude : magnitude;
}

const time = String.raw`\d\d?:\d\d?:\d\d?(?:[.,]\d+)?`;
const timestamp = new RegExp(
  String.raw`^(\d{4}-\d\d?-\d\d?)( +${time}|[Tt]${time}(?:Z|[-+]\d\d:\d\d))?$`,
);

/** The timestamp that the engine reads in an unquoted text, as ISO 8601. Midnight is omitted. */
export function engineTimestamp(source: string): string | undefined {
  const [, writtenDate, timeOfDay = ""] = timestamp.exec(source) ?? [];
  if (writtenDate === undefined) return undefined;
  // Month and day get two digits.
  const date = writtenDate.replaceAll(/\b\d\b/g, "0$&");
  if (!day.safeParse(date).success) return undefined;
  const isMidnight = /^[ Tt0:.Z]*$/.test(timeOfDay);
  return isMidnight ? date : date + timeOfDay;
}

/** File modes in Talos patches and Helm values are octal by convention. */
const isFileMode = (key: string, source: string): boolean =>
  /(permissions|mode)$/i.test(key) && /^0[0-7]{3,4}$/.test(source);

export type Finding = Pick<Problem, "message" | "fix" | "isWarning">;

/** An unquoted value at its place in the stack file. */
interface Unquoted {
  readonly source: string;
  readonly path: Path;
  /** Undefined in a map without a schema. */
  readonly schema: z.ZodType | undefined;
}

function leadingZeroProblem(source: string, value: number, isFreeForm: boolean): Finding {
  const decimal = source.replace(/^([-+]?)[0_]+(?=.)/, "$1");
  const isOctal = engineNumber(decimal) !== value;
  const reading = isOctal ? `octal, ${value}` : String(value);
  const message = `expected a number without leading zeros, got ${source}, which Pulumi reads as ${reading}`;
  if (!isFreeForm) return { message, fix: `write ${decimal}` };
  const spellings = [`"${source}" for a string`, `${decimal} for a decimal number`];
  if (isOctal) spellings.push(`${decimal.replace(/\d/, "0o$&")} for an octal one`);
  return { message, fix: `write ${spellings.join(", ")}` };
}

const notAString = ({ source, schema }: Unquoted, reading: string): Finding => ({
  message: `expected a string, got ${source}, which Pulumi reads as ${reading}`,
  fix: `write ${expectedText(schema, source) ?? `"${source}"`}`,
});

/** Keys whose values are texts, also if they look like numbers. */
const namesText = (key: string): boolean =>
  /(tag|version|release|revision|commit|sha|digest|name|password|token|secret)$/i.test(key);

/** A value that may be meant as the engine reads it. Both spellings of the fix end the warning. */
const ambiguous = (source: string, reading: string, plain: string): Finding => ({
  message: `got ${source}, which Pulumi reads as ${reading}`,
  fix: `write "${source}" for a string, or ${plain}`,
  isWarning: true,
});

/** Whether the program passes a value on without a schema. */
const isPassedOn = ([section, key]: Path): boolean =>
  section === "helmValues" ||
  section === "talosPatches" ||
  (section === "policy" && key === "rules");

/** Whether a path leads to an environment variable of an application. */
const isVariable = (path: Path): boolean =>
  path[0] === "apps" && path.slice(-3, -1).includes("env");

/** An environment variable is a text, so its spelling counts. */
function variableWarning(source: string): Finding | undefined {
  if (capitalBoolean.test(source)) {
    const message = `got ${source}, which the application receives as ${source.toLowerCase()}`;
    return { message, fix: `write "${source}"`, isWarning: true };
  }
  const value = engineNumber(source);
  if (value === undefined || Number.isInteger(value)) return undefined;
  // A fraction that arrives in another spelling, such as 1.10, is an error of `numberProblem`.
  const arrivesAsWritten = String(value) === source.replace(/^\./, "0.");
  if (!arrivesAsWritten) return undefined;
  const message = `got the unquoted fraction ${source}, which the application receives as ${value}; Pulumi removes trailing zeros when it writes the file`;
  return { message, fix: `write the value in quotes, such as "${source}"`, isWarning: true };
}

/** Words without a schema whose meaning their author may not expect. */
function wordWarning(source: string, [section]: Path): Finding | undefined {
  if (source === "") {
    const fix =
      'write null, or the value; a text that begins with # needs quotes, an empty one is ""';
    return { message: "got no value, which Pulumi reads as null", fix, isWarning: true };
  }
  if (/^(Null|NULL)$/.test(source)) return ambiguous(source, "null", "null");
  const isBooleanInHelm = section === "helmValues" && /^(yes|no|on|off)$/i.test(source);
  if (!isBooleanInHelm) return undefined;
  const meant = String(/^(yes|on)$/i.test(source));
  return ambiguous(source, `a string, while Helm reads it as ${meant} in a values file`, meant);
}

function timestampProblem(unquoted: Unquoted): Finding | undefined {
  const { schema } = unquoted;
  const expectsDay = schema instanceof z.ZodPipe && schema.in === day.in;
  return expectsDay ? undefined : notAString(unquoted, "a timestamp");
}

/** Without a schema, only the key and the spelling show whether a number is meant. */
function freeFormNumberProblem(unquoted: Unquoted, value: number): Finding | undefined {
  const { source, path } = unquoted;
  const key = String(path.at(-1));
  if (isFileMode(key, source) || source.startsWith("0o")) return undefined;
  if (integerWithLeadingZero.test(source)) return leadingZeroProblem(source, value, true);
  const isRounded = decimalInteger.test(source) && !Number.isSafeInteger(value);
  if (isRounded || namesText(key)) return notAString(unquoted, `the number ${value}`);
  return ambiguous(source, `the number ${value}`, String(value));
}

function numberProblem(unquoted: Unquoted, value: number): Finding | undefined {
  const { source, path, schema } = unquoted;
  if (String(value) === source) return undefined;
  const acceptsAnything = schema === undefined || schema instanceof z.ZodUnknown;
  if (acceptsAnything && !isVariable(path)) return freeFormNumberProblem(unquoted, value);
  if (!(schema instanceof z.ZodNumber)) return notAString(unquoted, `the number ${value}`);
  const isMisreadAsOctal =
    integerWithLeadingZero.test(source) && value !== Number(source.replaceAll("_", ""));
  return isMisreadAsOctal ? leadingZeroProblem(source, value, false) : undefined;
}

/**
 * The problem of an unquoted value whose meaning the engine changes.
 *
 * @param path of the setting, such as `["apps", 0, "env", "PORT"]`
 * @param schema of the setting; undefined in a map without a schema
 */
export function unquotedProblem(
  source: string,
  path: Path | string,
  schema: z.ZodType | undefined,
): Finding | undefined {
  const keys = typeof path === "string" ? [path] : path;
  const unquoted = { source, path: keys, schema };
  if (engineTimestamp(source) !== undefined) return timestampProblem(unquoted);
  const ofVariable = isVariable(keys) ? variableWarning(source) : undefined;
  if (ofVariable !== undefined) return ofVariable;
  const value = engineNumber(source);
  if (value !== undefined) return numberProblem(unquoted, value);
  return isPassedOn(keys) ? wordWarning(source, keys) : undefined;
}

/** What the engine reads in an unquoted key, as a message names it. */
function keyReading(source: string): string {
  if (engineTimestamp(source) !== undefined) return "a timestamp";
  if (capitalBoolean.test(source)) return source.toLowerCase();
  if (nullWord.test(source)) return "<nil>";
  return String(engineNumber(source) ?? source);
}

/** The problem of an unquoted key that the engine spells differently, such as `1.10` or `True`. */
export function keyProblem(source: string): Finding | undefined {
  const reading = keyReading(source);
  if (reading === source) return undefined;
  return {
    message: `expected a string as the key, got ${source || "nothing"}, which Pulumi reads as ${reading}`,
    fix: `write "${source}"`,
  };
}
