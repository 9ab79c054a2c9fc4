import { rootCertificates } from "node:tls";
import { isDeepStrictEqual } from "node:util";
import { bucketFolder, bucketVariables } from "../../../components/shared/uploads/bucketUpload";
import {
  bucketRoot,
  encryptedRoot,
  encryptionVariables,
  passwordVariable,
} from "../../../platform/backups/components/encryptedBucket";
import type { BucketSettings } from "../../../config/sections/bucket";
import { canonicalRoots } from "../../../config/model/network/trustedRoots";
import { type Json, numberAt, objectsAt, textAt } from "../../../base/json";
import type { RunResult } from "../../../base/processes";
import type { RunProgram } from "../../base/machine";
import { once } from "../../base/once";
import { UnavailableError } from "../../base/unavailableError";
import { requireSecret, type SecretSource } from "../secrets";
import { type RcloneCall, runWithRclone } from "./rclone";

export interface BucketKeys {
  readonly accessKeyId: string;
  readonly secretKey: string;
}

/** A folder of a bucket, and the key of that bucket. */
export interface KeyedFolder {
  readonly settings: BucketSettings;
  readonly keys: BucketKeys;
}

export interface StoredFile {
  /** Below the listed folder. */
  readonly path: string;
  /** That of the S3 service. */
  readonly time: Date;
  readonly sizeBytes: number;
}

const directoryNotFound = 3;

/** The last error in the output of rclone, as one line. An error of S3 can have several lines. */
const reasonIn = (output: string): string =>
  (output.split(/^\d{4}\/[\d/]+ [\d:]+ /m).at(-1) ?? "").replaceAll(/\s+/g, " ").trim();

/** rclone has failed. */
export class RcloneError extends UnavailableError {
  /** In S3, a folder without files is an empty list, so there the bucket itself is missing. */
  public readonly isMissing: boolean;
  /** All errors of rclone, without secrets. */
  public readonly output: string;
  public readonly reason: string;

  public constructor(
    place: string,
    public readonly verb: string,
    { code, stderr }: RunResult,
  ) {
    const [isMissing, reason] = [code === directoryNotFound, reasonIn(stderr)];
    const failure = `${verb.startsWith("ls") ? " cannot be listed" : ""}: ${reason}`;
    super(
      place + (isMissing ? " was not found" : failure),
      isMissing
        ? "check its name and endpoint. If it is lost for good, create an empty one"
        : "check the endpoint, hybrid:backupAccessKeyId and hybrid:backupSecretKey",
    );
    [this.isMissing, this.output, this.reason] = [isMissing, stderr, reason];
  }
}

/** A folder that rclone reaches. Its methods throw RcloneError: no failure yields an empty list. */
export class Folder {
  /** @param root for rclone */
  public constructor(
    private readonly root: string,
    private readonly rclone: (args: readonly string[], input?: Buffer) => Promise<RunResult>,
  ) {}

  /** The path of a file or subfolder for rclone. */
  public at(name: string): string {
    return /[:/]$/.test(this.root) ? this.root + name : `${this.root}/${name}`;
  }

  /** Runs a command of rclone, such as `delete`, on a file or subfolder. */
  public call(verb: string, name: string, ...options: readonly string[]): Promise<RunResult> {
    return this.rclone([verb, this.at(name), ...options]);
  }

  public async write(name: string, content: Buffer): Promise<void> {
    await this.rclone(["rcat", this.at(name)], content);
  }

  /** Deletes those of the files that exist. A command line has no room for thousands of names. */
  public async remove(names: readonly string[]): Promise<void> {
    await this.rclone(["delete", this.at(""), "--files-from-raw=-"], Buffer.from(names.join("\n")));
  }

  /** The names in a subfolder. Those of folders end with a slash. */
  public async names(folder = "", ...options: readonly string[]): Promise<readonly string[]> {
    const { stdout } = await this.call("lsf", folder, ...options);
    return stdout.split("\n").filter((name) => name !== "");
  }

  /** The files of a subfolder that are not empty, oldest first. @param pattern a filter of rclone */
  public async files(pattern: string, folder = ""): Promise<readonly StoredFile[]> {
    const options = ["--files-only", "--use-server-modtime", "--no-mimetype", "--include", pattern];
    const depth = pattern.includes("/") ? ["--recursive"] : [];
    const { stdout } = await this.call("lsjson", folder, ...options, ...depth);
    return objectsAt(JSON.parse(stdout) as Json)
      .map((file) => ({
        path: textAt(file, "Path"),
        time: new Date(textAt(file, "ModTime")),
        sizeBytes: numberAt(file, "Size"),
      }))
      .filter(({ sizeBytes }) => sizeBytes > 0)
      .toSorted((a, b) => a.time.getTime() - b.time.getTime());
  }
}

export interface FolderOptions {
  /** In place of the secrets of the stack. */
  readonly keys?: BucketKeys;
  /** In place of Ctrl-C. With `null`, nothing ends a request early. */
  readonly signal?: AbortSignal | null;
  /** A transfer gets more attempts and more time than a look. */
  readonly isTransfer?: boolean;
}

const lookFlags = ["--retries=1", "--low-level-retries=2", "--contimeout=10s"];
const transferFlags = ["--retries=1", "--low-level-retries=3", "--contimeout=15s"];

/** The key of a bucket may lack the right to create one. The owner's configuration of rclone must not interfere. */
const accessTo = ({ settings, keys }: KeyedFolder) => ({
  variables: {
    ...bucketVariables(settings, keys),
    RCLONE_CONFIG: "/dev/null",
    RCLONE_S3_NO_CHECK_BUCKET: "true",
  },
  roots: canonicalRoots(settings.ca),
  secrets: [keys.accessKeyId, keys.secretKey],
});

const placeOf = ({ bucket, endpoint }: BucketSettings): string => `${bucket} at ${endpoint}`;

/** restic would repeat a failed request for 15 minutes. */
const resticSeconds = 300;
const wrongPassword = 12;

/** The only caller of rclone and restic. */
export class BucketClient {
  public constructor(
    private readonly context: SecretSource & {
      readonly run: RunProgram;
      readonly interruption: AbortSignal;
    },
  ) {}

  /** The folder of a setting for backups: its prefix in its bucket. */
  public folder(settings: BucketSettings, options: FolderOptions = {}): Folder {
    return new Folder(bucketFolder(settings), (args, input) =>
      this.#callBucket(settings, options, { args, input }),
    );
  }

  /** The encrypted files of that folder. @param key is called once, for the first request */
  public decrypted(
    settings: BucketSettings,
    key: () => Promise<string>,
    options: FolderOptions = {},
  ): Folder {
    const password = once(async () => {
      const input = Buffer.from(await key());
      return (await this.#callBucket(settings, options, { args: ["obscure", "-"], input })).stdout;
    });
    return new Folder(encryptedRoot + settings.prefix, async (args, input) => {
      const variables = {
        ...encryptionVariables(bucketRoot(settings)),
        [passwordVariable]: (await password()).trim(),
      };
      return this.#callBucket(settings, options, { args, input, variables });
    });
  }

  /** A location of the owner's configuration of rclone: `gdrive:backups`, `/srv/backups`. */
  public remote(root: string, options: Pick<FolderOptions, "signal"> = {}): Folder {
    return new Folder(root, (args, input) =>
      this.#call(root, { args, input, signal: this.#signal(options) }),
    );
  }

  /** Copies a folder, with rclone's own retries. @throws RcloneError */
  public async copy(
    from: KeyedFolder,
    to: KeyedFolder,
    ...options: readonly string[]
  ): Promise<void> {
    const [source, target] = [accessTo(from), accessTo(to)];
    const ofSource = Object.entries(source.variables).map(
      ([name, value]) => [name.replace("_STORE_", "_OLD_"), value] as const,
    );
    // Within one remote, the S3 service copies the data itself.
    const origin = isDeepStrictEqual(source.variables, target.variables)
      ? bucketFolder(from.settings)
      : `old:${from.settings.bucket}/${from.settings.prefix}`;
    await this.#call(placeOf(from.settings), {
      args: ["copy", origin, bucketFolder(to.settings), ...options],
      variables: { ...target.variables, ...Object.fromEntries(ofSource) },
      // rclone has one list of roots for both.
      roots:
        (source.roots ?? target.roots) &&
        [source, target].map(({ roots }) => roots ?? rootCertificates.join("\n")).join("\n"),
      secrets: [...source.secrets, ...target.secrets],
      signal: this.context.interruption,
    });
  }

  /** Runs a command of restic that only reads. @returns its output @throws UnavailableError */
  public async restic(
    settings: BucketSettings,
    { folder, password }: { readonly folder: string; readonly password: string },
    args: readonly string[],
  ): Promise<string> {
    const access = accessTo({ settings, keys: await this.#ownKeys() });
    const repository = `rclone:${bucketFolder(settings)}/${folder}`;
    const { code, stdout, stderr, isTimedOut } = await runWithRclone(this.context.run, "restic", {
      ...access,
      args,
      variables: { ...access.variables, RESTIC_REPOSITORY: repository, RESTIC_PASSWORD: password },
      signal: this.context.interruption,
      timeoutSeconds: resticSeconds,
    });
    if (code === 0) return stdout;
    const last = stderr.split("\n").findLast((line) => line.includes("Fatal:")) ?? stderr;
    const reason = /Fatal: (.*?)("}|$)/.exec(last)?.[1] ?? last.split("\n").at(-1);
    throw new UnavailableError(
      `${settings.bucket}/${settings.prefix}/${folder}: restic cannot read it, got ${isTimedOut ? `no answer in ${resticSeconds} s` : reason}`,
      code === wrongPassword
        ? "use the state and hybrid:keyNumbers of the cluster that wrote it"
        : "check the bucket, and repeat the command",
    );
  }

  #signal({ signal = this.context.interruption }: FolderOptions): AbortSignal | undefined {
    return signal ?? undefined;
  }

  async #ownKeys(): Promise<BucketKeys> {
    return {
      accessKeyId: await requireSecret(this.context, "backupAccessKeyId"),
      secretKey: await requireSecret(this.context, "backupSecretKey"),
    };
  }

  async #callBucket(
    settings: BucketSettings,
    options: FolderOptions,
    { args, input, variables }: Pick<RcloneCall, "args" | "input" | "variables">,
  ): Promise<RunResult> {
    const access = accessTo({ settings, keys: options.keys ?? (await this.#ownKeys()) });
    return this.#call(placeOf(settings), {
      ...access,
      variables: { ...access.variables, ...variables },
      args: [...args, ...(options.isTransfer ? transferFlags : lookFlags)],
      input,
      signal: this.#signal(options),
    });
  }

  async #call(place: string, call: RcloneCall): Promise<RunResult> {
    const result = await runWithRclone(this.context.run, "rclone", call);
    if (result.code === 0) return result;
    throw new RcloneError(place, call.args[0] ?? "", result);
  }
}
