import type { DrillContext } from "../../../harness/drill";
import type { Conversation } from "../../../harness/hybrid";
import type { Typed } from "../../../harness/owner";
import type { Files } from "../files";
import type { Notes, Saved } from "./notes";

/** What a fault knows of its round. */
export interface Round {
  readonly context: DrillContext;
  readonly notes: Notes;
  /** The backup that the plan must take. */
  readonly saved: Saved;
  /** The namespaces whose disks will be lost. */
  readonly lost: readonly string[];
  /** Runs `hybrid restore`. */
  readonly restore: (options: string, conversation?: Conversation) => Promise<Typed>;
}

/** How the owner goes on after the loss. */
export interface Course {
  /** @returns the last run, which must end the restore */
  readonly restore: () => Promise<Typed>;
  /** The files that must return, if they are neither those of the backup nor the last ones. */
  readonly files?: Files | undefined;
}

/** Follows the backup, and precedes the loss. Without a course, one run with `--yes` must end the restore. */
export type Fault = (round: Round) => Promise<Course | undefined>;
