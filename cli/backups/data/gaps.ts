import { appsIn } from "../../../config/model/apps/resolved";
import { savedDirectoriesOf } from "../../../config/model/apps/shares";
import { inventoryOf, otherDirectories } from "../../../config/model/backups/inventory";
import type { DataEntry } from "../../../config/model/backups/dataEntry";
import type { Settings } from "../../../config/sections/settings";
import { savedClaimName } from "../../../config/model/storage/sharedVolume";
import { groupBy } from "../../base/groupBy";
import type { Holder } from "./holder";

/** Data without a backup. */
export interface Gap {
  /** As `Holder.owner`; absent if no command names it. */
  readonly owner?: string | undefined;
  readonly name: string;
  readonly reason: string;
}

export const notDeployed = "its backup is not deployed yet";

const parts: readonly DataEntry["kind"][] = ["state", "etcd", "objects", "vault", "dns"];

const holderKinds: Partial<Record<DataEntry["kind"], Holder["kind"]>> = {
  volume: "volumes",
  directory: "volumes",
  database: "database",
  bucket: "bucket",
};

/**
 * The entries of the inventory without a backup.
 *
 * @param holders all that the cluster has; undefined if they are unknown
 */
export function gapsOf(settings: Settings, holders: readonly Holder[] | undefined): readonly Gap[] {
  const apps = appsIn(settings).map(({ name }) => name);
  const saved = savedDirectoriesOf(settings).map(savedClaimName);
  return inventoryOf(settings).flatMap(({ name, kind, namespace, backup }): readonly Gap[] => {
    const owner = parts.includes(kind) ? kind : namespace;
    const isFound = holders?.some(
      (one) =>
        one.owner === owner &&
        one.kind === (holderKinds[kind] ?? "snapshot") &&
        (kind !== "directory" || saved.includes(one.name ?? "")),
    );
    if (backup.by === "nothing") {
      // backup.yaml is no part of the stack file.
      if (kind === "state" && isFound) return [];
      const isOptedIn = holders?.some(
        (one) => one.isExport && !one.isOptedOut && !saved.includes(one.name ?? ""),
      );
      if (name.endsWith(otherDirectories) && isOptedIn) return [];
      return [{ owner, name, reason: backup.reason }];
    }
    // A tenant or a chart may have no data at all.
    const isCertain = parts.includes(kind) || apps.includes(owner ?? "") || kind === "directory";
    return isCertain && isFound === false ? [{ owner, name, reason: notDeployed }] : [];
  });
}

/** Gaps with the same reason share a line. */
export function gapLines(gaps: readonly Gap[]): readonly string[] {
  const lines = [...groupBy(gaps, ({ reason }) => reason)].map(
    ([reason, own]) => `  ${own.map(({ name }) => name).join(", ")}: ${reason}`,
  );
  return lines.length === 0 ? [] : ["", "No backup", ...lines];
}
