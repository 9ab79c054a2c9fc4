import { bucketFolder } from "../../../components/platform/bucketUpload";
import { repositoriesFolder } from "../../../config/backups/server";
import type { BucketSettings } from "../../../config/bucketSchema";
import { missingBucket, rcloneCodes } from "../../stack/bucket/rclone";
import { maskSecrets } from "../../base/terminal/printable";
import { withBucketAccess } from "../../stack/bucket/access";
import type { Leftover, LeftoverSearch, PurgeContext } from "./leftover";

/** The bucket of a setting for backups, below its prefix. */
export class BackupFolders {
  public constructor(
    private readonly context: PurgeContext,
    private readonly bucket: BucketSettings,
  ) {}

  /** The names in a folder. Those of folders end with a slash. */
  public async names(folder = ""): Promise<readonly string[]> {
    return (await this.#rclone("lsf", folder)).split("\n").filter((name) => name !== "");
  }

  /** Some S3 services list a folder after its last file was deleted. */
  public async hasFiles(folder: string): Promise<boolean> {
    return (await this.#rclone("lsf", folder, "--recursive", "--files-only")) !== "";
  }

  public leftover(folder: string): Leftover {
    const { bucket, prefix, endpoint } = this.bucket;
    return {
      what: `backups in ${bucket}/${prefix}/${folder} at ${endpoint}`,
      isBackup: true,
      delete: async () => {
        // The file by which the next run recognizes a restic repository is the last.
        await this.#rclone("delete", folder, "--exclude=/config");
        await this.#rclone("delete", folder, "--rmdirs");
      },
    };
  }

  async #rclone(verb: string, folder: string, ...options: readonly string[]): Promise<string> {
    const { backupAccessKeyId = "", backupSecretKey = "" } = await this.context.secrets();
    const keys = { accessKeyId: backupAccessKeyId, secretKey: backupSecretKey };
    const quiet = ["--retries=1", "--low-level-retries=2", "--log-level=ERROR"];
    const args = [verb, `${bucketFolder(this.bucket)}/${folder}`, ...options, ...quiet];
    const result = await withBucketAccess(this.bucket, keys, (variables) =>
      this.context.run("rclone", args, { variables }),
    );
    this.context.interruption.throwIfAborted();
    if (result.code === 0) return result.stdout;
    if (result.code === rcloneCodes.directoryNotFound) throw new Error(missingBucket(this.bucket));
    const reason = maskSecrets(result.stderr.trim().split("\n").at(-1) ?? "", Object.values(keys));
    throw new Error(`${this.bucket.bucket} at ${this.bucket.endpoint}: ${reason}`);
  }
}

export const backups: LeftoverSearch = {
  kind: "backups of volumes",
  find: async (context) => {
    const { name, settings } = context;
    if (settings.appBackups === undefined) return [];
    const folders = new BackupFolders(context, settings.appBackups);
    const own = (await folders.names(repositoriesFolder))
      .map((folder) => folder.slice(0, -1))
      .filter((one) => one === name || one.startsWith(`${name}.`))
      .map((one) => `${repositoriesFolder}/${one}`);
    const found: Leftover[] = [];
    for (const folder of [...own, name]) {
      // Another setting can have the same prefix.
      if ((await folders.names(folder)).includes("config")) found.push(folders.leftover(folder));
    }
    return found;
  },
};
