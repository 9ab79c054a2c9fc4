import { shellWord } from "../../../base/shell";
import { UnavailableError } from "../../base/unavailableError";
import { BackupError } from "../../stack/bucket/backupError";
import {
  type BucketClient,
  type Folder,
  type KeyedFolder,
  RcloneError,
} from "../../stack/bucket/bucket";
import type { Descent } from "./descent";
import {
  type BackupName,
  descentPrefix,
  objectPath,
  readDescentPath,
  readObjectPath,
} from "./objectName";

export type StoredBackup = BackupName & {
  /** Below the remote. */
  readonly path: string;
  readonly sizeBytes: number;
  readonly isVerified: boolean;
  /** Undefined without its file beside the backup. */
  readonly descent?: Descent | undefined;
};

const listOptions = [
  "--recursive",
  "--files-only",
  "--no-modtime",
  "--include",
  "*/*/*{.age,--descent-}*",
];

/** S3 also answers 403 to a client whose clock is wrong. */
const isKeyRefused = ({ reason }: RcloneError): boolean =>
  /status ?code: 40[13]\b/i.test(reason) && !reason.includes("RequestTimeTooSkewed");

/** The backups of the state in a folder. Its methods throw BackupError. */
export class Remote {
  private constructor(
    public readonly root: string,
    private readonly folder: Folder,
    /** The cluster can write to the bucket of `hybrid:backup`, so only authenticated backups count there. */
    public readonly isBucket: boolean,
    /** The fix for a key that the bucket refuses. */
    private readonly keyFix?: string,
  ) {}

  /** @param root `gdrive:backups`, `/srv/backups` @param signal ends its requests. Ctrl-C does not */
  public static at(client: BucketClient, root: string, signal: AbortSignal | null = null): Remote {
    return new Remote(root, client.remote(root, { signal }), false);
  }

  public static ofBucket(
    client: BucketClient,
    { settings, ...key }: Pick<KeyedFolder, "settings"> & Partial<KeyedFolder>,
    signal: AbortSignal | null = null,
    keyFix?: string,
  ): Remote {
    const root = `${settings.endpoint.replace(/\/+$/, "")}/${settings.bucket}/${settings.prefix}`;
    return new Remote(
      root,
      client.folder(settings, { ...key, signal, isTransfer: true }),
      true,
      keyFix,
    );
  }

  /** The backups of all stacks, oldest first. */
  public async list(): Promise<readonly StoredBackup[]> {
    const { stdout } = await this.folder
      .call("lsjson", "", ...listOptions)
      .catch((error: unknown) =>
        // The first upload creates the folder of a remote, but no bucket.
        error instanceof RcloneError && error.isMissing && !this.isBucket
          ? { stdout: "[]" }
          : this.#fail(error),
      );
    const files = JSON.parse(stdout) as {
      readonly Path: string;
      readonly Size: number;
    }[];
    const descents = new Map(
      files.map(({ Path }) => readDescentPath(Path)).filter((entry) => !!entry),
    );
    return files
      .flatMap(({ Path: path, Size: sizeBytes }) => {
        const name = readObjectPath(path);
        if (name === undefined) return [];
        return { ...name, path, sizeBytes, descent: descents.get(descentPrefix(name)) };
      })
      .sort((a, b) => a.time.getTime() - b.time.getTime());
  }

  public async upload(path: string, content: Buffer): Promise<void> {
    await this.folder.write(path, content).catch(this.#fail);
  }

  public async download(path: string): Promise<Buffer> {
    const { bytes } = await this.folder.call("cat", path).catch(this.#fail);
    // rclone takes a file that S3 refuses for an empty folder.
    if (bytes.length > 0 || !this.isBucket) return bytes;
    const fix = "check its key and its limit of downloads";
    throw new BackupError(`the bucket '${this.root}' returned nothing for ${path}`, fix);
  }

  /** Renames a verified upload to its final name. */
  public async accept(unverifiedPath: string, name: BackupName): Promise<void> {
    await this.folder
      .call("moveto", unverifiedPath, this.folder.at(objectPath(name)))
      .catch(this.#fail);
  }

  /** Deletes those of the files that exist. Another backup may delete them at the same time. */
  public async remove(paths: readonly string[]): Promise<void> {
    const call = () => this.folder.remove(paths);
    if (paths.length > 0) await call().catch(call).catch(this.#fail);
  }

  readonly #fail = (error: unknown): never => {
    if (!(error instanceof RcloneError))
      throw error instanceof UnavailableError ? new BackupError(error.problem, error.fix) : error;
    if (this.keyFix !== undefined && isKeyRefused(error)) {
      const code = /\b([A-Z][a-z]+){2,}(?<!StatusCode)(?=: )/.exec(error.reason)?.[0];
      throw BackupError.withAdvice(
        `the bucket '${this.root}' refuses the key${code ? `, got ${code}` : ""}`,
        `.\nFix: ${this.keyFix}`,
      );
    }
    const [kind, fix] = this.isBucket
      ? ["bucket", "check its endpoint, name, region and key"]
      : [
          "remote",
          `correct the remote until this command works: rclone lsf ${shellWord(this.root)}`,
        ];
    throw BackupError.withAdvice(
      `the ${kind} '${this.root}' rejected 'rclone ${error.verb}':\n${error.output}`,
      `\nFix: ${fix}`,
    );
  };
}
