import { domainToASCII } from "node:url";
import type { z } from "zod";
import type { JsonObject } from "../../../base/json";
import { isRecord, ownValue } from "../../../base/values";

/** Other ways to write a value, each with only one meaning. `cleanForm` applies them. */
export interface Spelling {
  /** The value as its schema expects it; undefined if it has none of these forms. */
  readonly read: (value: unknown) => unknown;
  /** JSON schema of these forms, for editors. */
  readonly forms: JsonObject;
}

const spellings = new WeakMap<z.core.$ZodType, Spelling>();

/** Adds other forms to a schema. */
export function spelt<Schema extends z.ZodType>(schema: Schema, spelling: Spelling): Schema {
  spellings.set(schema, spelling);
  return schema;
}

/** A schema that is derived from another one, such as by `describe()`, inherits its spelling. */
export function spellingOf(schema: z.core.$ZodType): Spelling | undefined {
  const { parent } = schema._zod;
  return spellings.get(schema) ?? (parent && spellingOf(parent));
}

/** Texts that match a pattern. JSON schemas have no flags, so the pattern must work without them. */
export const texts = (pattern: RegExp, read: (text: string) => unknown): Spelling => ({
  read: (value) => (typeof value === "string" && pattern.test(value) ? read(value) : undefined),
  forms: { type: "string", pattern: pattern.source },
});

/** Words in any letter case, with their values. */
export function words(meanings: Readonly<Record<string, unknown>>): Spelling {
  const entries = Object.entries(meanings).map(([word, value]) => [word.toLowerCase(), value]);
  const byWord = Object.fromEntries(entries) as Readonly<Record<string, unknown>>;
  const pattern = Object.keys(byWord)
    .join("|")
    .replaceAll(/[a-z]/g, (letter) => `[${letter}${letter.toUpperCase()}]`);
  return texts(new RegExp(`^(${pattern})$`), (text) => ownValue(byWord, text.toLowerCase()));
}

export const booleans = words({
  true: true,
  yes: true,
  on: true,
  false: false,
  no: false,
  off: false,
});

/** A whole number in place of its text, as in `args: [--port, 8080]`. */
export const wholeNumbers: Spelling = {
  read: (value) => (Number.isSafeInteger(value) ? String(value) : undefined),
  forms: { type: "integer" },
};

/** `2G` and `2GB` are not among them: Docker reads them as binary, Kubernetes as decimal. */
const sizes = { Ki: 2 ** 10, Mi: 2 ** 20, Gi: 2 ** 30, Ti: 2 ** 40 };
const bytes = Object.fromEntries(
  Object.entries(sizes).flatMap(([unit, size]) => [[unit, size] as const, [`${unit}B`, size]]),
) as Readonly<Record<string, number>>;
const milliseconds = { ms: 1, s: 1e3, m: 6e4, min: 6e4, h: 36e5, d: 864e5 };

/** By the end of a key: the units that its value may have, and the size of its own unit. */
const units: Readonly<Record<string, readonly [Readonly<Record<string, number>>, number]>> = {
  MiB: [bytes, sizes.Mi],
  GiB: [bytes, sizes.Gi],
  Milliseconds: [milliseconds, milliseconds.ms],
  Seconds: [milliseconds, milliseconds.s],
  Minutes: [milliseconds, milliseconds.m],
  Hours: [milliseconds, milliseconds.h],
  Days: [{ h: milliseconds.h, d: milliseconds.d }, milliseconds.d],
  cpuCores: [{ m: 1 }, 1_000],
};

/** Numbers in quotes, and with a unit if their key names one: `2Gi` for `memoryMiB`. */
export function numbers(key: string): Spelling {
  const [known, own] = Object.entries(units).find(([end]) => key.endsWith(end))?.[1] ?? [{}, 1];
  const names = Object.keys(known).join("|");
  // A leading zero may mean an octal number.
  const pattern = String.raw`^(0|[1-9]\d*)(\.\d+)?${names && `( ?(${names}))?`}$`;
  return texts(new RegExp(pattern), (text) => {
    const size = ownValue(known, text.replace(/^[\d. ]+/, "")) ?? own;
    // The precision removes the error of binary fractions.
    return Number(((Number.parseFloat(text) * size) / own).toPrecision(15));
  });
}

/** Host names in upper case, with accents or with a final dot. */
export const hostNames = texts(/^(\*\.)?[^\s!-,/:-@[-`{-~]+$/, (text) =>
  // The conversion would drop invisible characters.
  /\p{C}/u.test(text)
    ? undefined
    : text
        .replace(/\.$/, "")
        .split(".")
        .map((label) => (/^[ -~]*$/.test(label) ? label.toLowerCase() : domainToASCII(label)))
        .join("."),
);

/** An address as the network that has only this address. */
export const addresses = texts(/^(\d+(\.\d+){3}|[\dA-Fa-f]*:[\dA-Fa-f:]*)$/, (address) =>
  address.includes(":") ? `${address}/128` : `${address}/32`,
);

const variableTypes = ["string", "number", "boolean"];

function variableOf(entry: unknown): readonly [name: string, value: unknown] | undefined {
  if (typeof entry === "string") {
    const end = entry.indexOf("=");
    return end === -1 ? undefined : [entry.slice(0, end), entry.slice(end + 1)];
  }
  if (!isRecord(entry) || Object.keys(entry).length !== 2) return undefined;
  const { name, value } = entry;
  return typeof name === "string" && variableTypes.includes(typeof value)
    ? [name, value]
    : undefined;
}

/** Environment variables as Compose lists them, `[A=b]`, or as Kubernetes does, `[{name: A, value: b}]`. */
export const variableLists: Spelling = {
  read: (value) => {
    if (!Array.isArray(value)) return undefined;
    const variables = new Map(value.map(variableOf).filter((entry) => entry !== undefined));
    return variables.size === value.length ? Object.fromEntries(variables) : undefined;
  },
  forms: {
    type: "array",
    items: {
      anyOf: [
        { type: "string", pattern: "=" },
        {
          type: "object",
          properties: {
            name: { type: "string" },
            value: { anyOf: variableTypes.map((type) => ({ type })) },
          },
          required: ["name", "value"],
          additionalProperties: false,
        },
      ],
    },
  },
};

const portPattern = /^([1-9]\d*)(?:-([1-9]\d*))?(?:\/(tcp|udp|TCP|UDP))?$/;

/** `22`, `53/udp` or `10000-10100/udp` for an entry of `ports`. */
export const portEntries: Spelling = {
  read: (value) => {
    if (typeof value !== "string" && typeof value !== "number") return undefined;
    const [, port, to, protocol] = portPattern.exec(String(value)) ?? [];
    return port === undefined
      ? undefined
      : { port, ...(to !== undefined && { to }), ...(protocol !== undefined && { protocol }) };
  },
  forms: { anyOf: [{ type: "integer" }, { type: "string", pattern: portPattern.source }] },
};

/** A text that can be the only entry of a list. With a space or a comma it may be several entries. */
export const singleEntry = /^[^\s,]+$/;
