import { filledPrefix } from "../../../config/model/backups/destination";
import { ownBuckets } from "../../../config/sections/backup";
import { textOrEmpty, valueAt } from "../../../base/values";
import { features } from "../../../platform/features";
import { readStack } from "../readStack";

export interface WrittenFolder {
  /** The path of the setting that only this kind of backup has. */
  readonly kind: string;
  /** The path at which the owner wrote the bucket. */
  readonly setting: string;
  readonly host: string;
  /** `<bucket>/<prefix>` */
  readonly folder: string;
}

/** The folders of a stack's backups. Reads the file without its schema: that of another stack can be invalid. */
export function backupFoldersOf(directory: string, stack: string): readonly WrittenFolder[] {
  const { sections } = readStack(directory, stack, features);
  const text = (path: string): string => textOrEmpty(valueAt(sections, ...path.split(".")));
  const names = {
    backup: { prefix: text("backup.prefix") || undefined },
    cluster: { name: text("cluster.name") },
  };
  return Object.entries(ownBuckets).flatMap(([folder, { setting: kind, prefix: ownPrefix }]) => {
    const setting = [kind, "backup"].find((path) => text(`${path}.bucket`) !== "");
    if (setting === undefined) return [];
    const prefix =
      setting === kind ? text(`${kind}.prefix`) || ownPrefix : filledPrefix(names, folder);
    const host = URL.parse(text(`${setting}.endpoint`))?.host ?? "";
    return { kind, setting, host, folder: `${text(`${setting}.bucket`)}/${prefix}` };
  });
}
