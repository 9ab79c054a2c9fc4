import type { ClusterWork } from "../../stack/cluster/application";
import type { StackContext } from "../../stack/context";

/** Something that a removed application has left. */
export interface Leftover {
  /** As the question lists it: `database app_wiki (12 MB)`. */
  readonly what: string;
  /** `--keep-backups` leaves it. */
  readonly isBackup?: true;
  /** Returns when it is gone. After a failure or an interruption, the next run finds the rest. */
  readonly delete: () => Promise<void>;
}

export interface PurgeContext
  extends
    ClusterWork,
    Pick<StackContext, "stack" | "settings" | "secrets" | "run" | "bucket" | "progress"> {
  /** The name of the application, and of its namespace. */
  readonly name: string;
}

/** Looks for one kind of leftover, and changes no data. */
export interface LeftoverSearch {
  /** What it looks for, such as `bucket`. */
  readonly kind: string;
  readonly find: (context: PurgeContext) => Promise<readonly Leftover[]>;
}
