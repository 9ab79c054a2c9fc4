import { z } from "zod";
import { tryParseJson } from "../../../base/json";
import { checksumOf } from "../../base/files/checksum";
import { BackupError } from "../../stack/bucket/backupError";

const contentSchema = z.strictObject({ sha256: z.string(), text: z.string() });

const projectSchema = z.strictObject({
  hybrid: z.strictObject({ version: z.string(), source: z.string(), isClone: z.boolean() }),
  files: z.record(z.string(), z.strictObject({ base64: z.string(), isExecutable: z.boolean() })),
  /** Links, unreadable files, and those above the limit. */
  omitted: z.array(z.string()),
});

/** The code and the settings of a project, and the release that runs them. */
export type ProjectContent = z.infer<typeof projectSchema>;

/** Each later format keeps `content.hybrid`, `state.text` and the way to `hmac`: `laterReleaseIn` recognizes it by them. */
const archiveSchema = z.strictObject({
  /** Format 2 adds `content` and `hmac`. A machine without the key of the HMAC writes format 1. */
  format: z.enum(["hybrid-state-1", "hybrid-state-2"]),
  project: z.string(),
  stack: z.string(),
  /** ISO 8601, UTC. */
  time: z.iso.datetime({ precision: 3 }),
  /** Version of the CLI that exported the state, such as `3.259.0`. */
  pulumiVersion: z.string(),
  /** The unchanged output of `pulumi stack export`. Its secrets are encrypted. */
  state: contentSchema,
  /** Pulumi.yaml, the stack file with its salt, and the files that it names, by path. */
  files: z.record(z.string(), contentSchema),
  content: projectSchema.optional(),
  /** Of the text of this document without it. */
  hmac: z.hex().length(64).optional(),
});

/** Everything that is needed to restore one stack, except the passphrase. */
export interface Archive {
  readonly project: string;
  readonly stack: string;
  readonly time: Date;
  readonly pulumiVersion: string;
  readonly state: string;
  readonly files: Readonly<Record<string, string>>;
  readonly content?: ProjectContent | undefined;
  readonly hmac?: string | undefined;
}

const withChecksum = (text: string): z.infer<typeof contentSchema> => ({
  sha256: checksumOf(text),
  text,
});

/**
 * The JSON document that is encrypted. It can be read without this program:
 * `age --decrypt … | jq -r .state.text`. Equal archives result in equal texts.
 */
export function writeArchive({ time, state, files, content, hmac, ...rest }: Archive): string {
  const document: z.infer<typeof archiveSchema> = {
    format: content === undefined ? "hybrid-state-1" : "hybrid-state-2",
    project: rest.project,
    stack: rest.stack,
    time: time.toISOString(),
    pulumiVersion: rest.pulumiVersion,
    state: withChecksum(state),
    files: Object.fromEntries(
      Object.keys(files)
        .sort()
        .map((name) => [name, withChecksum(files[name] ?? "")]),
    ),
    // The schema gives the keys the order in which they are read.
    content: content && projectSchema.parse(content),
    hmac,
  };
  return JSON.stringify(document, null, 1);
}

/** @throws BackupError if the text is not an archive, or if a checksum differs */
export function readArchive(text: string): Archive {
  const result = archiveSchema.safeParse(tryParseJson(text));
  if (!result.success) {
    const [issue] = result.error.issues;
    const details =
      issue === undefined ? "" : ` (${z.core.toDotPath(issue.path)}: ${issue.message})`;
    throw new BackupError(
      `has an unknown format${details}`,
      "use the version of this project that created the backup",
    );
  }
  const { format: _format, state, files, time, ...rest } = result.data;
  for (const [name, { sha256, text: written }] of Object.entries({ ...files, state })) {
    if (checksumOf(written) !== sha256) {
      throw new BackupError(`is corrupted: the checksum of ${name} differs`);
    }
  }
  const texts = Object.entries(files).map(([name, file]) => [name, file.text] as const);
  return { ...rest, time: new Date(time), state: state.text, files: Object.fromEntries(texts) };
}
