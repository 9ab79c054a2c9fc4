import { repositoriesFolder } from "../../../platform/backups/model/server";
import type { BucketSettings } from "../../../config/sections/bucket";
import { oldRepositoryOf } from "../../../migrations/platform/oldRepositories";
import type { Folder } from "../../stack/bucket/bucket";
import type { Leftover, LeftoverSearch, PurgeContext } from "./leftover";

/** The bucket of a setting for backups, below its prefix. */
export class BackupFolders {
  readonly #root: Folder;

  public constructor(
    context: Pick<PurgeContext, "bucket">,
    private readonly bucket: BucketSettings,
  ) {
    this.#root = context.bucket.folder(bucket);
  }

  /** The names in a folder. Those of folders end with a slash. */
  public names(folder = ""): Promise<readonly string[]> {
    return this.#root.names(folder);
  }

  /** Some S3 services list a folder after its last file was deleted. */
  public async hasFiles(folder: string): Promise<boolean> {
    return (await this.#root.names(folder, "--recursive", "--files-only")).length > 0;
  }

  public leftover(folder: string): Leftover {
    const { bucket, prefix, endpoint } = this.bucket;
    return {
      what: `backups in ${bucket}/${prefix}/${folder} at ${endpoint}`,
      isBackup: true,
      delete: async () => {
        // The file by which the next run recognizes a restic repository is the last.
        await this.#root.call("delete", folder, "--exclude=/config");
        await this.#root.call("delete", folder, "--rmdirs");
      },
    };
  }
}

export const leftoverBackups: LeftoverSearch = {
  kind: "backups of volumes",
  find: async (context) => {
    const { name, settings } = context;
    if (settings.appBackups === undefined) return [];
    const folders = new BackupFolders(context, settings.appBackups);
    const own = (await folders.names(repositoriesFolder))
      .map((folder) => folder.slice(0, -1))
      .filter((repository) => repository === name || repository.startsWith(`${name}.`))
      .map((repository) => `${repositoriesFolder}/${repository}`);
    const found: Leftover[] = [];
    for (const folder of [...own, oldRepositoryOf(name)]) {
      // Another setting can have the same prefix.
      if ((await folders.names(folder)).includes("config")) found.push(folders.leftover(folder));
    }
    return found;
  },
};
