import { table } from "../../base/terminal/table";
import type { Backup, Holder } from "./holder";

/** Such as `database`, or `volumes data`. */
export const partOf = ({ kind, name }: Pick<Holder, "kind" | "name">): string =>
  name === undefined ? kind : `${kind} ${name}`;

/** Such as `database of wiki`, or `etcd`. */
export const titleOf = (holder: Pick<Holder, "owner" | "kind" | "name">): string =>
  holder.kind === "snapshot" ? holder.owner : `${partOf(holder)} of ${holder.owner}`;

export const timeText = (time: string): string => `${time.slice(0, 16).replace("T", " ")} UTC`;

export function ageText(seconds: number): string {
  const [minutes, hours] = [Math.floor(seconds / 60), Math.floor(seconds / 3_600)];
  if (minutes < 0) return "in the future";
  if (minutes < 120) return `${minutes} min ago`;
  return hours < 48 ? `${hours} h ago` : `${Math.floor(hours / 24)} days ago`;
}

export const ageOf = ({ time }: Backup): string => ageText((Date.now() - Date.parse(time)) / 1_000);

export function sizeText(bytes: number | undefined): string {
  if (bytes === undefined) return "";
  const units = ["KiB", "MiB", "GiB", "TiB"];
  const power = Math.max(1, units.findLastIndex((_, index) => bytes >= 1_024 ** (index + 1)) + 1);
  return `${(bytes / 1_024 ** power).toFixed(1)} ${units[power - 1] ?? ""}`;
}

/** The start of a hash, as restic prints it. Other ids stay whole. */
export const shortId = (id: string): string => (/^[\da-f]{64}$/.test(id) ? id.slice(0, 8) : id);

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
