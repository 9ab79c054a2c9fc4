import { readStackFile } from "../../../config/stackFile";
import { parseStackFile } from "../../../config/stackText";
import { textOrEmpty, valueAt } from "../../../config/values";
import { features } from "../../../features";

/** Each kind of backup: its own setting, the default prefix of that, and its folder below that of `hybrid:backup`. */
const kinds = [
  ["cluster.etcd.snapshots", "etcd", "etcd"],
  ["vault.snapshots", "vault", "vault"],
  ["dns.backup", "galera", "dns"],
  ["postgres.backup", "postgres", "postgres"],
  ["appBackups", "apps", "volumes"],
] as const;

export interface WrittenFolder {
  /** The path of the setting that only this kind of backup has. */
  readonly kind: (typeof kinds)[number][0];
  /** The path at which the owner wrote the bucket. */
  readonly setting: string;
  readonly host: string;
  /** `<bucket>/<prefix>` */
  readonly folder: string;
}

/** The folders of a stack's backups. Reads the file without its schema: that of another stack can be invalid. */
export function backupFoldersOf(directory: string, stack: string): readonly WrittenFolder[] {
  const { sections } = parseStackFile(readStackFile(directory, stack), features);
  const text = (path: string): string => textOrEmpty(valueAt(sections, ...path.split(".")));
  return kinds.flatMap(([kind, ownPrefix, below]) => {
    const setting = [kind, "backup"].find((path) => text(`${path}.bucket`) !== "");
    if (setting === undefined) return [];
    const prefix =
      setting === kind
        ? text(`${kind}.prefix`) || ownPrefix
        : `${text("backup.prefix") || text("cluster.name")}/${below}`;
    const host = URL.parse(text(`${setting}.endpoint`))?.host ?? "";
    return { kind, setting, host, folder: `${text(`${setting}.bucket`)}/${prefix}` };
  });
}
