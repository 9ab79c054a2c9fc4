import { ageText, plural, sizeText } from "../../base/terminal/amounts";
import { table } from "../../base/terminal/table";
import type { Backup, Holder } from "./holder";

/** Such as `database`, or `volumes data`. */
export const partOf = ({ kind, name }: Pick<Holder, "kind" | "name">): string =>
  name === undefined ? kind : `${kind} ${name}`;

/** Such as `database of wiki`, or `etcd`. */
export const titleOf = (holder: Pick<Holder, "owner" | "kind" | "name">): string =>
  holder.kind === "snapshot" ? holder.owner : `${partOf(holder)} of ${holder.owner}`;

export const timeText = (time: string): string => `${time.slice(0, 16).replace("T", " ")} UTC`;

export const secondsText = (time: string): string => `${time.slice(0, 19).replace("T", " ")} UTC`;

export const ageOf = ({ time }: Backup): string => ageText((Date.now() - Date.parse(time)) / 1_000);

/** The start of a hash, as restic prints it. Other ids stay whole. */
export const shortId = (id: string): string => (/^[\da-f]{64}$/.test(id) ? id.slice(0, 8) : id);

/** Such as `0ab44db2 of 2026-12-30 12:54 UTC, 200 files, 1.0 GiB`. */
export const backupText = ({ id, time, fileCount, sizeBytes }: Backup): string =>
  `${shortId(id)} of ${timeText(time)}, ${fileCount === undefined ? "files not counted" : plural(fileCount, "file")}, ${sizeText(sizeBytes)}`;

export const backupTable = (backups: readonly Backup[]): string =>
  table(
    backups.map((backup) => [
      shortId(backup.id),
      timeText(backup.time),
      ageOf(backup),
      sizeText(backup.sizeBytes),
      [backup.isBeforeRestore && "before a restore", backup.isIncomplete && "incomplete"]
        .filter(Boolean)
        .join(", "),
    ]),
  );
