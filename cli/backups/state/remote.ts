import { bucketFolder } from "../../../components/platform/bucketUpload";
import { type RunResult } from "../../../config/processes";
import { maskSecrets } from "../../base/terminal/printable";
import { withBucketAccess } from "../../stack/bucket/access";
import { shellWord } from "../../base/terminal/shell";
import { BackupError } from "../../stack/bucket/backupError";
import { type BackupName, objectPath, readObjectPath } from "./objectName";
import { rclone, rcloneCodes } from "../../stack/bucket/rclone";
import type { StateBucket } from "./stackBucket";

export type StoredBackup = BackupName & {
  /** Below the remote. */
  readonly path: string;
  readonly sizeBytes: number;
  readonly isVerified: boolean;
};

const ageFiles = "*/*/*.age*";

/** The key of a bucket may lack the right to create one. The owner's configuration of rclone must not interfere. */
const bucketOptions = {
  RCLONE_CONFIG: "/dev/null",
  RCLONE_S3_NO_CHECK_BUCKET: "true",
  RCLONE_RETRIES: "1",
  RCLONE_LOW_LEVEL_RETRIES: "3",
  RCLONE_CONTIMEOUT: "15s",
};

/** A storage location of rclone: `gdrive:backups`, `s3:bucket/backups`, `/srv/backups`. */
export class Remote {
  /** @param signal ends its requests */
  public constructor(
    public readonly root: string,
    private readonly signal?: AbortSignal,
    private readonly bucket?: StateBucket,
  ) {}

  /** A folder of an S3 bucket. rclone gets its key in the environment. */
  public static ofBucket(bucket: StateBucket, signal?: AbortSignal): Remote {
    const { endpoint, bucket: name, prefix } = bucket.settings;
    return new Remote(`${endpoint.replace(/\/+$/, "")}/${name}/${prefix}`, signal, bucket);
  }

  /** The backups of all stacks, oldest first. */
  public async list(): Promise<readonly StoredBackup[]> {
    const { code, stdout } = await this.#rclone(
      [
        "lsjson",
        "--recursive",
        "--files-only",
        "--no-modtime",
        "--include",
        ageFiles,
        this.#folder,
      ],
      undefined,
      this.bucket === undefined ? [rcloneCodes.directoryNotFound] : [],
    );
    if (code !== 0) return [];
    const files = JSON.parse(stdout) as {
      readonly Path: string;
      readonly Size: number;
    }[];
    return files
      .flatMap(({ Path: path, Size: sizeBytes }) => {
        const name = readObjectPath(path);
        return name === undefined ? [] : [{ ...name, path, sizeBytes }];
      })
      .sort((a, b) => a.time.getTime() - b.time.getTime());
  }

  public async upload(path: string, content: Buffer): Promise<void> {
    await this.#rclone(["rcat", this.#at(path)], content);
  }

  public async download(path: string): Promise<Buffer> {
    const { bytes } = await this.#rclone(["cat", this.#at(path)]);
    // rclone takes a file that S3 refuses for an empty folder.
    if (bytes.length > 0 || this.bucket === undefined) return bytes;
    const fix = "check its key and its limit of downloads";
    throw new BackupError(`the bucket '${this.root}' returned nothing for ${path}. Fix: ${fix}`);
  }

  /** Renames a verified upload to its final name. */
  public async accept(unverifiedPath: string, name: BackupName): Promise<void> {
    await this.#rclone(["moveto", this.#at(unverifiedPath), this.#at(objectPath(name))]);
  }

  public async remove(path: string): Promise<void> {
    await this.#rclone(["deletefile", this.#at(path)]);
  }

  get #folder(): string {
    return this.bucket === undefined ? this.root : bucketFolder(this.bucket.settings);
  }

  #at(path: string): string {
    return /[:/]$/.test(this.#folder) ? `${this.#folder}${path}` : `${this.#folder}/${path}`;
  }

  async #rclone(
    args: readonly string[],
    input?: Buffer,
    expectedCodes: readonly number[] = [],
  ): Promise<RunResult> {
    this.signal?.throwIfAborted();
    const { bucket, signal } = this;
    const captured = await (bucket === undefined
      ? rclone(args, input, signal)
      : withBucketAccess(bucket.settings, bucket.keys, (variables) =>
          rclone(args, input, signal, { ...variables, ...bucketOptions }),
        ));
    if ([0, ...expectedCodes].includes(captured.code)) return captured;
    if (bucket !== undefined) {
      const cause = maskSecrets(captured.stderr.trim(), Object.values(bucket.keys));
      throw new BackupError(
        `the bucket '${this.root}' rejected 'rclone ${args[0] ?? ""}':\n${cause}\n` +
          "Fix: check its endpoint, name, region and key",
      );
    }
    throw new BackupError(
      `the remote '${this.root}' rejected 'rclone ${args[0] ?? ""}':\n${captured.stderr.trim()}\n` +
        `Fix: correct the remote until this command works: rclone lsf ${shellWord(this.root)}`,
    );
  }
}

/** The public methods of a remote. */
export type BackupStore = Pick<Remote, keyof Remote>;
