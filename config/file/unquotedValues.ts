import { z } from "zod";
import { expectedText } from "../problems/expectedValue";
import { day } from "../sections/values/formats";
import type { Problem } from "../problems/problem";
import type { Path } from "./yamlText";

/* The engine reads YAML with gopkg.in/yaml.v3, which knows more numbers and dates than YAML 1.2. */

/** The number that the engine reads in an unquoted text. */
export function engineNumber(source: string): number | undefined {
  if (!/^([-+\d]|\.\d+(_\d+)*(e[-+]?\d+)?$)/i.test(source)) return undefined;
  const digits = source.replace(/^[-+]/, "").replaceAll("_", "");
  if (!/^(0x[\da-f]+|0o[0-7]+|0b[01]+|(\.\d+|\d+(\.\d*)?)(e[-+]?\d+)?)$/i.test(digits)) {
    return undefined;
  }
  const size = /^0[0-7]+$/.test(digits) ? parseInt(digits, 8) : Number(digits);
  if (!Number.isFinite(size) || (/^0[xob]/i.test(digits) && size > 2 ** 64)) return undefined;
  return source.startsWith("-") ? 0 - size : size;
}

const time = String.raw`\d\d?:\d\d?:\d\d?(?:[.,]\d+)?`;
const timestamp = new RegExp(
  String.raw`^(\d{4}-\d\d?-\d\d?)( +${time}|[Tt]${time}(?:Z|[-+]\d\d:\d\d))?$`,
);

/** The timestamp that the engine reads in an unquoted text, as ISO 8601. Midnight is omitted. */
export function engineTimestamp(source: string): string | undefined {
  const [, written = "", rest = ""] = timestamp.exec(source) ?? [];
  const date = written.replaceAll(/\b\d\b/g, "0$&");
  if (date === "" || !day.safeParse(date).success) return undefined;
  return /^[ Tt0:.Z]*$/.test(rest) ? date : date + rest;
}

/** File modes in Talos patches and Helm values are octal by convention. */
const isFileMode = (key: string, source: string): boolean =>
  /(permissions|mode)$/i.test(key) && /^0[0-7]{3,4}$/.test(source);

export type Finding = Pick<Problem, "message" | "fix" | "isWarning">;

function leadingZeroProblem(source: string, value: number, isFreeForm: boolean): Finding {
  const decimal = source.replace(/^([-+]?)[0_]+(?=.)/, "$1");
  const isOctal = engineNumber(decimal) !== value;
  const octal = isOctal ? `, ${decimal.replace(/\d/, "0o$&")} for an octal one` : "";
  return {
    message: `expected a number without leading zeros, got ${source}, which Pulumi reads as ${isOctal ? "octal, " : ""}${value}`,
    fix: isFreeForm
      ? `write "${source}" for a string, ${decimal} for a decimal number${octal}`
      : `write ${decimal}`,
  };
}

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

/** An environment variable is a text, so its spelling counts. */
function variableWarning(source: string): Finding | undefined {
  const fix = `write "${source}"`;
  if (/^(True|TRUE|False|FALSE)$/.test(source)) {
    const message = `got ${source}, which the application receives as ${source.toLowerCase()}`;
    return { message, fix, isWarning: true };
  }
  const value = engineNumber(source);
  if (value === undefined || Number.isInteger(value)) return undefined;
  if (String(value) !== source.replace(/^\./, "0.")) return undefined;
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
  if (section !== "helmValues" || !/^(yes|no|on|off)$/i.test(source)) return undefined;
  const meant = String(/^(yes|on)$/i.test(source));
  return ambiguous(source, `a string, while Helm reads it as ${meant} in a values file`, meant);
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
  const key = String(keys.at(-1));
  const notAString = (reading: string): Finding => ({
    message: `expected a string, got ${source}, which Pulumi reads as ${reading}`,
    fix: `write ${expectedText(schema, source) ?? `"${source}"`}`,
  });
  if (engineTimestamp(source) !== undefined) {
    const isDay = schema instanceof z.ZodPipe && schema.in === day.in;
    return isDay ? undefined : notAString("a timestamp");
  }
  const isVariable = keys[0] === "apps" && keys.slice(-3, -1).includes("env");
  const warning = isVariable ? variableWarning(source) : undefined;
  if (warning !== undefined) return warning;
  const value = engineNumber(source);
  if (value === undefined) return isPassedOn(keys) ? wordWarning(source, keys) : undefined;
  if (String(value) === source) return undefined;
  const isFreeForm = !isVariable && (schema === undefined || schema instanceof z.ZodUnknown);
  if (!isFreeForm && !(schema instanceof z.ZodNumber)) return notAString(`the number ${value}`);
  if (/^[-+]?0[\d_]+$/.test(source)) {
    const isClear = isFreeForm
      ? isFileMode(key, source)
      : value === Number(source.replaceAll("_", ""));
    return isClear ? undefined : leadingZeroProblem(source, value, isFreeForm);
  }
  if (!isFreeForm || source.startsWith("0o")) return undefined;
  const isRounded = /^[-+]?[\d_]+$/.test(source) && !Number.isSafeInteger(value);
  if (isRounded || namesText(key)) return notAString(`the number ${value}`);
  return ambiguous(source, `the number ${value}`, String(value));
}

/** The problem of an unquoted key that the engine spells differently, such as `1.10` or `True`. */
export function keyProblem(source: string): Finding | undefined {
  const reading =
    engineTimestamp(source) === undefined
      ? String(
          engineNumber(source) ??
            (/^(True|TRUE|False|FALSE)$/.test(source) ? source.toLowerCase() : undefined) ??
            (/^(~|null|Null|NULL|)$/.test(source) ? "<nil>" : source),
        )
      : "a timestamp";
  if (reading === source) return undefined;
  return {
    message: `expected a string as the key, got ${source || "nothing"}, which Pulumi reads as ${reading}`,
    fix: `write "${source}"`,
  };
}
