import type { BucketSettings } from "../../sections/bucket";
import { settingOf } from "../../sections/backup";

/** How data is saved, and how it returns. */
export interface Saved {
  /** `age` and `snapshot` are single files; a snapshot of Vault is encrypted with its unseal key. */
  readonly by: "age" | "snapshot" | "barman" | "restic";
  readonly bucket: BucketSettings;
  /** The path at which the owner wrote the bucket: `backup`, `appBackups`. */
  readonly setting: string;
  /** The command or the page that restores it. */
  readonly restore: string;
}

export interface NotSaved {
  readonly by: "nothing";
  /** A clause without a full stop. Entries with the same reason share a line of the preview. */
  readonly reason: string;
  /** Only the bucket is missing. The doctor reports it. */
  readonly isWanted?: true;
}

/** Something that holds data. */
export interface DataEntry {
  /** As the preview names it: `volumes of gitea`. */
  readonly name: string;
  readonly kind:
    "state" | "etcd" | "objects" | "vault" | "dns" | "database" | "volume" | "bucket" | "directory";
  /** That of the application or tenant to which it belongs. */
  readonly namespace?: string;
  /** The size that the stack file allows, if it states one. */
  readonly sizeGiB?: number;
  readonly backup: Saved | NotSaved;
}

export const notSaved = (reason: string): NotSaved => ({ by: "nothing", reason });

/** For data that is large, or that returns by itself. */
export const optIn = notSaved("only if you opt in (docs/operate/backups.md#what-is-backed-up)");

/** The backup of data that is saved as soon as there is a bucket. @param ownPath of the bucket, unless it is filled */
export const savedIn = (
  bucket: BucketSettings | undefined,
  ownPath: string,
  how: Omit<Saved, "bucket" | "setting">,
): Saved | NotSaved =>
  bucket === undefined
    ? { ...notSaved("hybrid:backup is not set"), isWanted: true }
    : { ...how, bucket, setting: settingOf(bucket, ownPath) };
