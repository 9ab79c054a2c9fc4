import { type RunResult } from "../../config/processes";
import { shellWord } from "../shared/shell";
import { BackupError } from "./backupError";
import { type BackupName, objectPath, readObjectPath } from "./objectName";
import { rclone, rcloneCodes } from "./rclone";

export type StoredBackup = BackupName & {
  /** Below the remote. */
  readonly path: string;
  readonly sizeBytes: number;
  readonly isVerified: boolean;
};

const ageFiles = "*/*/*.age*";

/** A storage location of rclone: `gdrive:backups`, `s3:bucket/backups`, `/srv/backups`. */
export class Remote {
  /** @param signal ends its requests */
  public constructor(
    public readonly root: string,
    private readonly signal?: AbortSignal,
  ) {}

  /** The backups of all stacks, oldest first. */
  public async list(): Promise<readonly StoredBackup[]> {
    const { code, stdout } = await this.#rclone(
      ["lsjson", "--recursive", "--files-only", "--no-modtime", "--include", ageFiles, this.root],
      undefined,
      [rcloneCodes.directoryNotFound],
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
    return (await this.#rclone(["cat", this.#at(path)])).bytes;
  }

  /** Renames a verified upload to its final name. */
  public async accept(unverifiedPath: string, name: BackupName): Promise<void> {
    await this.#rclone(["moveto", this.#at(unverifiedPath), this.#at(objectPath(name))]);
  }

  public async remove(path: string): Promise<void> {
    await this.#rclone(["deletefile", this.#at(path)]);
  }

  #at(path: string): string {
    return /[:/]$/.test(this.root) ? `${this.root}${path}` : `${this.root}/${path}`;
  }

  async #rclone(
    args: readonly string[],
    input?: Buffer,
    expectedCodes: readonly number[] = [],
  ): Promise<RunResult> {
    this.signal?.throwIfAborted();
    const captured = await rclone(args, input, this.signal);
    if ([0, ...expectedCodes].includes(captured.code)) return captured;
    throw new BackupError(
      `the remote '${this.root}' rejected 'rclone ${args[0] ?? ""}':\n${captured.stderr.trim()}\n` +
        `Fix: correct the remote until this command works: rclone lsf ${shellWord(this.root)}`,
    );
  }
}

/** The public methods of a remote. */
export type BackupStore = Pick<Remote, keyof Remote>;
