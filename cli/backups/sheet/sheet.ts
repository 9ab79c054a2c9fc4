import { readFileSync } from "node:fs";
import path from "node:path";
import { UsageError } from "../../base/command/exitCodes";
import { shellWord } from "../../base/terminal/shell";
import type { BucketClient } from "../../stack/bucket/bucket";
import { keysFolder } from "../../stack/passphrase";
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

/** Spaces at its ends and control characters would be lost on paper. */
const quoted = (value: string): string =>
  /^[\s"]|\s$|\p{C}|[\u2028\u2029]/u.test(value) ? JSON.stringify(value) : value;

function installation({ source, clone, version = "" }: Sheet): readonly string[] {
  const paths = "$PWD/.tools/bin:$PWD/node_modules/.bin:$PATH";
  if (clone === undefined) {
    const from = source === undefined ? `<hybrid ${version}>` : shellWord(source);
    return [`npm install --prefix . ${from}`, `export PATH="${paths}"`, "hybrid restore"];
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
    throw new UsageError(`sheet: ${field}: has an unclosed quote. Fix: copy the whole line`);
  }
}

/** @throws UsageError that names the missing fields, and no value */
export function parseSheet(text: string): Sheet {
  const values: Partial<Record<SheetField, string>> = {};
  for (const [, name = "", value = ""] of text.matchAll(
    /^[\p{Zs}\t]*(\w+):[\p{Zs}\t]*(.*?)[\p{Zs}\t]*$/gmu,
  )) {
    const field = sheetFields.find((one) => one.toLowerCase() === name.toLowerCase());
    if (field !== undefined && value !== "") values[field] = unquoted(field, value);
  }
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
      `sheet: lacks ${missing.join(", ")}. Fix: add a line '<field>: <value>' for each`,
    );
  }
  const roots = text.match(/-----BEGIN CERTIFICATE-----[^]*?-----END CERTIFICATE-----/g);
  const ca = roots?.map((root) => `${root.replaceAll(/\s*\n\s*/g, "\n")}\n`).join("");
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
  const settings = {
    bucket,
    endpoint,
    region,
    prefix: `${prefix}/state`,
    cron: "",
    retentionDays: 0,
  };
  return [
    bucketDestination(client, {
      settings: { ...settings, ...(ca && { ca }) },
      keys: { accessKeyId, secretKey },
    }),
  ];
}
