import { existsSync, readFileSync, rmSync } from "node:fs";
import path from "node:path";
import { FixableError } from "../../../base/fixableError";
import { journalName } from "../../../config/run/restoreRun";
import { messageOf } from "../../../base/messageOf";
import { replaceFile } from "../../../base/replaceFile";
import { withAllLists } from "../../../migrations/operations/restorePlan";
import type { Invocation } from "../../stack/command";
import type { Recovery } from "./record";

/**
 * A confirmed plan, without secrets. Its file exists until the restore has ended, and is in each backup of the state.
 * It records no progress: each step looks at the state and the cluster.
 */
export interface RestoreJournal {
  readonly recovery: Recovery;
  readonly isNewCluster: boolean;
  readonly lostNodes: readonly string[];
  /** The result of `fingerprintOf` for each lost resource. */
  readonly lostResources: readonly string[];
  /** The ID of the last recovery that the cluster had at the time of the plan. */
  readonly follows?: string | undefined;
  /** Whether admission enforced in the reserved namespaces. The state loses that fact with the objects of a lost cluster. */
  readonly enforcesInReserved?: boolean;
  /** The old stack of a move. */
  readonly movedFrom?: string;
}

export type Place = Pick<Invocation, "directory" | "stack">;

const fileOf = ({ directory, stack }: Place): string => path.join(directory, journalName(stack));

export function readJournal(place: Place): RestoreJournal | undefined {
  if (!existsSync(fileOf(place))) return undefined;
  try {
    const stored = JSON.parse(readFileSync(fileOf(place), "utf8")) as RestoreJournal;
    return { ...stored, recovery: withAllLists(stored.recovery) };
  } catch (error) {
    throw new FixableError(
      `${journalName(place.stack)}: cannot be read: ${messageOf(error)}`,
      "run 'hybrid restore' in an empty folder",
      { cause: error },
    );
  }
}

/** An outdated plan would write backups over newer data. @param recorded the ID of the cluster's last recovery */
export function refuseOutdated(
  { recovery, follows }: RestoreJournal,
  recorded: string | undefined,
  stack: string,
): void {
  if (recorded === undefined || recorded === recovery.id || recorded === follows) return;
  throw new FixableError(
    `${journalName(stack)}: the cluster was restored again after this plan`,
    "delete the file",
  );
}

export function writeJournal(place: Place, journal: RestoreJournal): void {
  replaceFile(fileOf(place), JSON.stringify(journal));
}

export function removeJournal(place: Place): void {
  rmSync(fileOf(place), { force: true });
}
