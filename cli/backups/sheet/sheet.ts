import { readFileSync } from "node:fs";
import path from "node:path";
import { nearestKey } from "../../../base/nearest";
import { shellWord } from "../../../base/shell";
import { UsageError } from "../../base/command/exitCodes";
import type { BucketClient } from "../../stack/bucket/bucket";
import { keysFolder } from "../../stack/passphrase";
import { allowGitOption } from "../../stack/project/npmrc";
import { bucketDestination, type Destination, remoteDestinations } from "../state/destinations";

/*
 * The format of the sheet: a line `<field>: <value>` for each field, and private roots in PEM. Every other line is
 * ignored. Owners keep sheets for years, so a later release must read all of these fields.
 */

export const sheetFields = [
  "project",
  "stack",
  "endpoint",
  "region",
  "bucket",
  "prefix",
  "accessKeyId",
  "secretKey",
  "remote",
  "identity",
  "passphrase",
  "authenticationKey",
  "backend",
  "version",
  "source",
  "clone",
] as const;

export type SheetField = (typeof sheetFields)[number];

/** All that a restore needs. `prefix` is that of `hybrid:backup`, and `remote` that of `backup.yaml`. */
export type Sheet = Readonly<Partial<Record<SheetField | "ca", string | undefined>>> & {
  readonly project: string;
  readonly stack: string;
};

export const sheetFile = (directory: string, stack: string): string =>
  path.join(directory, keysFolder, `${stack}.sheet.txt`);

export const bucketFields = ["endpoint", "bucket", "prefix", "accessKeyId", "secretKey"] as const;

/** What paper, a terminal or a notes program would lose, or show as a space. */
const invisible = /(?! )[\p{C}\p{Z}\p{Default_Ignorable_Code_Point}]/gu;

const escaped = (character: string): string =>
  character
    .split("")
    .map((unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`)
    .join("");

/** A value that its line would not show exactly is a JSON string. */
export function quoted(value: string): string {
  const isPlain = !/^[ "]| $/.test(value) && value.search(invisible) < 0;
  return isPlain ? value : JSON.stringify(value).replaceAll(invisible, escaped);
}

/** A paste can add spaces to a typed passphrase. */
export const passphrasesOnSheet = ({ passphrase = "" }: Sheet): readonly string[] =>
  [...new Set([passphrase, passphrase.trim()])].filter((text) => text !== "");

function installation({ source, clone, version = "" }: Sheet): readonly string[] {
  const paths = "$PWD/.tools/bin:$PWD/node_modules/.bin:$PATH";
  if (clone === undefined) {
    const from = source === undefined ? `<hybrid ${version}>` : shellWord(source);
    return [
      `npm install ${allowGitOption} --prefix . ${from}`,
      `export PATH="${paths}"`,
      "hybrid restore",
    ];
  }
  const [url = "", commit = ""] = clone.split("#");
  return [
    `git clone ${shellWord(url)} . && git checkout ${commit}`,
    `export PATH="$PWD:${paths}"`,
    "hybrid restore --replace",
  ];
}

/** The commands that follow `hybrid state fetch`. */
export const restoreSteps = ({ stack, backend = "file:" }: Sheet): readonly string[] => [
  "hybrid tools",
  backend.startsWith("file:") ? "pulumi login --local" : `pulumi login ${shellWord(backend)}`,
  `hybrid state restore --stack ${stack}`,
];

export function formatSheet(sheet: Sheet): string {
  const width = Math.max(...sheetFields.map((field) => field.length)) + 2;
  const line = (field: SheetField, value: string): string => `${field}:`.padEnd(width) + value;
  const values = sheetFields.flatMap((field) => {
    const value = sheet[field];
    if (value !== undefined) return [line(field, quoted(value))];
    return field === "identity" ? [`${field}:`] : [];
  });
  return [
    `RECOVERY SHEET of the hybrid stack ${sheet.stack}`,
    "It gives FULL CONTROL of the cluster, its vendor accounts and all its data.",
    "Keep it on paper in a safe, or in a password manager that is not in this cluster.",
    "",
    ...values,
    ...(sheet.ca ? [sheet.ca.trim()] : []),
    "",
    "After any loss, run this in an empty folder, with Node.js and Git.",
    ...(sheet.clone === undefined ? ["If your npm is 11.9 to 11.12, update it first."] : []),
    "'hybrid restore' asks for the values above, or takes a file with this text.",
    ...(sheet.bucket === undefined ? ["Create the remote with 'rclone config' before it."] : []),
    ...installation(sheet).map((command) => `  ${command}`),
    "It shows its plan, and asks. If a site will never return, add --lost home or --lost vps.",
    "docs/runbooks/disaster.md of the package has the details.",
    "",
  ].join("\n");
}

function unquoted(field: string, value: string): string {
  try {
    return value.startsWith('"') ? String(JSON.parse(value)) : value;
  } catch {
    throw new UsageError(`sheet: ${field}: has an unclosed quote`, "copy the whole line");
  }
}

/** A warning names only the number of a line: a secret that was wrapped can look like a field. */
function fieldsIn(text: string, warn: (message: string) => void) {
  const values: Partial<Record<SheetField, string>> = {};
  for (const [index, line] of text.split(/\r\n|[\r\n\u2028\u2029]/).entries()) {
    const [, name = "", rest = ""] = /^(\w+)\s*:(.*)/.exec(line.trim()) ?? [];
    if (rest === "") continue;
    const field = sheetFields.find((known) => known.toLowerCase() === name.toLowerCase());
    if (field === undefined) {
      const meant = nearestKey(name.slice(0, 40), sheetFields);
      const fix = meant === undefined ? "correct or remove it" : `begin it with '${meant}:'`;
      warn(`sheet: line ${index + 1}: names no field, and is ignored. Fix: ${fix}`);
      continue;
    }
    const value = unquoted(field, rest.trim());
    if ((values[field] ??= value) !== value) {
      throw new UsageError(
        `sheet: ${field}: has a second value in line ${index + 1}`,
        "keep one sheet in the file, and one line for each field",
      );
    }
  }
  return values;
}

/** The private roots in PEM. A notes program joins the hyphens around them into dashes. */
function rootsIn(text: string): string | undefined {
  const parts = text.split(/BEGIN\sCERTIFICATE/);
  const roots = parts.slice(1).flatMap((part, index) => {
    const [, body] = /^\p{Pd}*([A-Za-z0-9+/=\s]+)\p{Pd}+END\sCERTIFICATE/u.exec(part) ?? [];
    if (body === undefined) {
      // The words can also stand in a note or in a passphrase.
      if (!/(^|[\r\n])[\s\p{Pd}]*$/u.test(parts[index]?.slice(-80) ?? "")) return [];
      throw new UsageError(
        `sheet: certificate ${index + 1}: is incomplete`,
        "copy all its lines, from BEGIN CERTIFICATE to END CERTIFICATE",
      );
    }
    const lines = body.trim().split(/\s+/).join("\n");
    return `-----BEGIN CERTIFICATE-----\n${lines}\n-----END CERTIFICATE-----\n`;
  });
  return roots.length > 0 ? roots.join("") : undefined;
}

/** @throws UsageError that names fields and lines, and no value */
export function parseSheet(text: string, warn: (message: string) => void = () => undefined): Sheet {
  const values = fieldsIn(text, warn);
  const { project = "hybrid", stack = "", bucket, remote, authenticationKey } = values;
  const required: readonly SheetField[] = [
    "stack",
    ...(bucket === undefined && remote !== undefined ? [] : bucketFields),
    "identity",
    ...(authenticationKey === undefined ? (["passphrase"] as const) : []),
  ];
  const missing = required.filter((field) => values[field] === undefined);
  if (missing.length > 0) {
    throw new UsageError(
      `sheet: lacks ${missing.join(", ")}`,
      "add a line '<field>: <value>' for each",
    );
  }
  const ca = rootsIn(text);
  return { ...values, project, stack, ...(ca !== undefined && { ca }) };
}

/** The sheet in `keys/`, unless it is incomplete. */
export function storedSheet(directory: string, stack: string): Sheet | undefined {
  try {
    return parseSheet(readFileSync(sheetFile(directory, stack), "utf8"));
  } catch {
    return undefined;
  }
}

/** Where the backups are: in the bucket, or without one at the remote. */
export function sheetSources(client: BucketClient, sheet: Sheet): readonly Destination[] {
  const { remote, bucket, endpoint = "", region = "us-east-1", prefix = "", ca } = sheet;
  const { accessKeyId = "", secretKey = "" } = sheet;
  if (bucket === undefined)
    return remoteDestinations(client, { remote, keep: { count: 1, days: 0 } });
  const folder = { bucket, endpoint, region, prefix: `${prefix}/state`, ...(ca && { ca }) };
  const settings = { ...folder, cron: "", retentionDays: 0 };
  const fix =
    "check the sheet for typing errors. If its key is revoked, a new key of this bucket is enough:\n" +
    "write it on the sheet as accessKeyId and secretKey, and run the command with that sheet";
  return [
    bucketDestination(client, { settings, keys: { accessKeyId, secretKey } }, undefined, fix),
  ];
}
