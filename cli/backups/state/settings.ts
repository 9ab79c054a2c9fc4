import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { z } from "zod";
import { expectedValue } from "../../../config/problems/expectedValue";
import { isRecord } from "../../../base/values";
import { readYaml, schemaProblems, type YamlFile } from "../../base/files/yamlFile";
import { BackupError, BackupSettingsError } from "../../stack/bucket/backupError";
import { identityFile } from "../../stack/passphrase";
import { isRecipient } from "./encryption";
import { recipientOf } from "./identity";

/** The file beside Pulumi.yaml with the remote and the recipients of the backups. */
const settingsFile = "backup.yaml";

/** Length of an X25519 recipient, which every version of age supports. */
const recipientLength = 62;

/** Parameters whose values would be visible in the process list. */
const secretParameter = /[,:](pass|password|token|secret_access_key|key|client_secret|sas_url)=/i;

const remoteSchema = z
  .string("a remote of rclone or an absolute path")
  .regex(/^(\/|:?[\w.+@ -]+[:,])/, "a remote of rclone (<name>:<path>) or an absolute path")
  .refine(
    (text) => !secretParameter.test(text),
    "a remote without secrets, which would be visible in the process list",
  );

const recipientSchema = z
  .string()
  .refine(
    async (text) => text.length === recipientLength && (await isRecipient(text)),
    "an age public key (age1 and 58 characters)",
  );

const integer = (minimum: number) => z.int().min(minimum).max(100_000);

/** All keys of `backup.yaml` with their defaults. */
const settingsSchema = z.strictObject({
  /** Where the backups are stored. `--remote` overrides it for one run. */
  remote: remoteSchema,
  /** age public keys. Each of their identities decrypts the backups. */
  recipients: z.array(recipientSchema).default([]),
  /** A backup is deleted if neither rule keeps it. */
  keep: z
    .strictObject({
      /** Keep this number of the newest backups of each stack. */
      count: integer(1).default(30),
      /** Keep a backup until a successor is this number of days old. */
      days: integer(0).default(90),
    })
    .prefault({}),
});

const besideBucketSchema = settingsSchema.partial({ remote: true });

export type StateBackupSettings = z.output<typeof besideBucketSchema> & {
  /** Whether the bucket of `hybrid:backup` has backups too. */
  readonly usesBucket?: true;
};

type Command = "backup" | "list" | "restore";

const fixes = {
  remote: `create a remote with 'rclone config', then set remote in ${settingsFile}, or use --remote <name>:<path> for one run`,
  recipients: "copy it from the line '# public key' of its identity, such as keys/age-identity.txt",
};

const missingRecipients =
  "recipients: expected at least one age public key, got none. Fix: copy keys/age-identity.txt from the machine " +
  "that has it. If there is none, run 'hybrid secret generate'";

const emptyFile: YamlFile = { value: {}, problems: [], lineOf: () => undefined };

/** Empty keys, such as `recipients:` without a list, count as absent. */
const withoutEmptyKeys = (value: unknown): unknown =>
  isRecord(value)
    ? Object.fromEntries(Object.entries(value).filter(([, entry]) => entry !== null))
    : (value ?? {});

/** The folder of a project for its backups, until the owner sets a remote. */
export const localRemote = (directory: string): string => path.join(directory, "backups");

/** Whether the remote is a folder of a CI runner. */
export const endsWithRunner = ({ remote = "" }: StateBackupSettings): boolean =>
  Boolean(process.env["CI"]) && path.isAbsolute(remote);

/** The settings without a remote that ends with the runner. @throws BackupError if no other destination is left */
export function lastingSettings(settings: StateBackupSettings): StateBackupSettings {
  if (!endsWithRunner(settings)) return settings;
  const { remote = "", ...others } = settings;
  if (settings.usesBucket) return others;
  throw new BackupError(
    `remote: expected a destination that outlasts the CI runner, got the folder ${remote}`,
    `set hybrid:backup, or a remote of rclone in ${settingsFile}. If the runner keeps this folder, write ":local:${remote}"`,
  );
}

/** Whether a directory has `backup.yaml`, or the identity that gives its defaults. */
export const hasSettings = (directory: string): boolean =>
  [path.join(directory, settingsFile), identityFile(directory)].some((file) => existsSync(file));

/** `hybrid init` does not edit the `backup.yaml` of a clone. Its identity fills the keys that the file lacks. */
async function withDefaults(
  directory: string,
  content: unknown,
  command: Command,
): Promise<unknown> {
  const file = identityFile(directory);
  if (!isRecord(content) || !existsSync(file)) return content;
  const recipients =
    content["recipients"] ?? (command === "backup" ? [await recipientOf(directory)] : []);
  return { remote: localRemote(directory), ...content, recipients };
}

/**
 * @param options `remote` of the command line overrides the file and the bucket. `hasBucket`: of `hybrid:backup`
 * @param command only `backup` needs recipients
 * @param otherProblems of the command line, which are reported together with those of the file
 * @throws BackupSettingsError with all problems
 */
export async function loadBackupSettings(
  directory: string,
  options: { readonly remote?: string | undefined; readonly hasBucket?: boolean },
  command: Command,
  otherProblems: readonly string[] = [],
): Promise<StateBackupSettings> {
  const file = path.join(directory, settingsFile);
  const yaml = existsSync(file) ? readYaml(readFileSync(file)) : emptyFile;
  const content = await withDefaults(directory, withoutEmptyKeys(yaml.value), command);
  const { remote = "", hasBucket = false } = options;
  const value = isRecord(content) && remote !== "" ? { ...content, remote } : content;
  const usesBucket = hasBucket && remote === "";
  const schema = usesBucket ? besideBucketSchema : settingsSchema;
  const result = await schema.safeParseAsync(value, { error: expectedValue });
  const issues = result.error?.issues ?? [];
  const isOverride = ({ path: [key] }: z.core.$ZodIssue): boolean =>
    key === "remote" && remote !== "";
  const format = (some: readonly z.core.$ZodIssue[]): readonly string[] =>
    schemaProblems(settingsSchema, { ...yaml, value }, some, fixes);
  const recipients = isRecord(content) ? (content["recipients"] ?? []) : undefined;
  const hasNoRecipients = Array.isArray(recipients) && recipients.length === 0;
  const problems = [
    ...otherProblems,
    ...format(issues.filter(isOverride)).map((line) =>
      line.replace(/^(line \d+: )?remote/, "--remote"),
    ),
    ...[
      ...yaml.problems,
      // A file with a syntax error has no value to validate.
      ...(yaml.value === undefined ? [] : format(issues.filter((issue) => !isOverride(issue)))),
      ...(command === "backup" && hasNoRecipients ? [missingRecipients] : []),
    ].map((problem) => `${settingsFile}: ${problem}`),
  ];
  if (problems.length > 0 || !result.success) {
    const count = problems.length === 1 ? "1 problem" : `${problems.length} problems`;
    throw new BackupSettingsError(
      [`The ${command} has ${count}:`, ...problems.map((problem) => `  ${problem}`)].join("\n"),
    );
  }
  return { ...result.data, ...(usesBucket && { usesBucket }) };
}
