import { appsIn } from "../../../platform/apps/model/resolved";
import { savedDirectoriesOf } from "../../../platform/backups/model/shareBackups";
import { inventoryOf, otherDirectories } from "../../../platform/backups/model/inventory";
import type { DataEntry } from "../../../config/model/backups/dataEntry";
import type { Settings } from "../../../config/sections/settings";
import { savedClaimName } from "../../../config/model/storage/sharedVolume";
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

const ownerOf = ({ kind, namespace }: DataEntry): string | undefined =>
  parts.includes(kind) ? kind : namespace;

/** Compares the inventory of a stack file with the holders of its cluster. */
class GapSearch {
  readonly #apps: readonly string[];
  /** The claims through which the program backs up shared directories. */
  readonly #savedClaims: readonly string[];

  /** @param holders undefined if they are unknown */
  public constructor(
    settings: Settings,
    private readonly holders: readonly Holder[] | undefined,
  ) {
    this.#apps = appsIn(settings).map(({ name }) => name);
    this.#savedClaims = savedDirectoriesOf(settings).map(savedClaimName);
  }

  /** Why an entry has no backup; undefined if it has one, or may have one. */
  public reasonFor(entry: DataEntry): string | undefined {
    const { backup } = entry;
    if (backup.by === "nothing") return this.#isSavedAnyway(entry) ? undefined : backup.reason;
    if (this.holders === undefined || !this.#mustHaveData(entry)) return undefined;
    return this.#hasHolder(entry) ? undefined : notDeployed;
  }

  /** Whether it has a backup that the stack file does not show. */
  #isSavedAnyway(entry: DataEntry): boolean {
    const { holders = [] } = this;
    // backup.yaml is no part of the stack file.
    if (entry.kind === "state" && this.#hasHolder(entry)) return true;
    const isOptedIn = (holder: Holder): boolean =>
      holder.isExport === true && !holder.isOptedOut && !this.#isOfSavedClaim(holder);
    return entry.name.endsWith(otherDirectories) && holders.some(isOptedIn);
  }

  /** A tenant or a chart may have no data at all. */
  #mustHaveData({ kind, namespace = "" }: DataEntry): boolean {
    return parts.includes(kind) || kind === "directory" || this.#apps.includes(namespace);
  }

  #hasHolder(entry: DataEntry): boolean {
    const { holders = [] } = this;
    const kind = holderKinds[entry.kind] ?? "snapshot";
    const own = holders.filter((holder) => holder.owner === ownerOf(entry) && holder.kind === kind);
    if (entry.kind === "directory") return own.some((holder) => this.#isOfSavedClaim(holder));
    return own.length > 0;
  }

  #isOfSavedClaim({ name = "" }: Holder): boolean {
    return this.#savedClaims.includes(name);
  }
}

/**
 * The entries of the inventory without a backup.
 *
 * @param holders all that the cluster has; undefined if they are unknown
 */
export function gapsOf(settings: Settings, holders: readonly Holder[] | undefined): readonly Gap[] {
  const search = new GapSearch(settings, holders);
  return inventoryOf(settings).flatMap((entry) => {
    const reason = search.reasonFor(entry);
    return reason === undefined ? [] : [{ owner: ownerOf(entry), name: entry.name, reason }];
  });
}

/** Gaps with the same reason share a line. */
export function gapLines(gaps: readonly Gap[]): readonly string[] {
  const lines = [...Map.groupBy(gaps, ({ reason }) => reason)].map(
    ([reason, own]) => `  ${own.map(({ name }) => name).join(", ")}: ${reason}`,
  );
  return lines.length === 0 ? [] : ["", "No backup", ...lines];
}
