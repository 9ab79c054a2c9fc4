import type { Json, JsonObject } from "../../../base/json";
import type { OldRepositoryMark } from "../../../migrations/platform/oldRepositories";
import type { ClusterWork } from "../../stack/cluster/application";
import type { StackContext } from "../../stack/context";

/* How the commands list, take and restore the backups of one kind of data. */

/** Receives a line of progress. Several holders work at a time, so none prints by itself. */
export type Log = (line: string) => void;

export type BackupContext = ClusterWork &
  Pick<StackContext, "directory" | "stack" | "settings" | "secrets" | "run" | "bucket" | "pulumi">;

export interface Backup extends OldRepositoryMark {
  /** `--at` takes its start. */
  readonly id: string;
  /** The id in the log of its backup, if that has changed since. */
  readonly originalId?: string;
  /** ISO 8601, in UTC. */
  readonly time: string;
  readonly sizeBytes?: number;
  readonly fileCount?: number;
  /** A restore has saved it, for its undo. */
  readonly isBeforeRestore?: boolean;
  /** Its run could not read a file or copy a database, or a repair has removed damaged data from it. */
  readonly isIncomplete?: boolean;
  /** Of a moment in an archive: the `recoveryTarget` that reaches it. */
  readonly target?: JsonObject;
  /** Why an archive has later data that no recovery reaches: a clause. */
  readonly gap?: string;
}

export interface RestoreRequest {
  /** A backup from `list`. For a continuous holder, only its `time` counts. */
  readonly backup: Backup;
  /** `--volume`: a path or a claim. */
  readonly volume?: string | undefined;
  /** The target is empty, so the backup is not read first. `write` replaces no file or object that it finds there. */
  readonly isAfterLoss?: boolean;
  /** An earlier command has verified this backup, and has begun to write it. */
  readonly isContinued?: boolean;
  /** Of volumes: `write` restores the intact files of a damaged backup, and then throws LostFilesError. */
  readonly salvages?: boolean;
  readonly log: Log;
}

/** A restore whose backup is known to be readable. Its users are stopped during the first three steps. */
export interface PreparedRestore {
  /** Lines about current data that `write` would replace or delete. Without this step, a restore always replaces. */
  readonly compare?: () => Promise<readonly string[]>;
  /** Saves the current data. @returns the value of `--at` that undoes the restore */
  readonly save: () => Promise<string>;
  /**
   * Can be repeated after a failure, and adopts the Job of an interrupted command.
   *
   * @param replaces false: add only what is missing
   * @param restoreId the same for all attempts of one restore. The Job of another restore is ended, and never adopted
   */
  readonly write: (replaces: boolean, restoreId?: string) => Promise<void>;
  /** Runs last, also after a failure or Ctrl-C. */
  readonly cleanUp?: () => Promise<void>;
}

/** The room of one scratch volume and its pod. */
export interface TestNeeds {
  readonly memoryMiB: number;
  /** Empty for the system disk of a node. */
  readonly storageClass: string;
  readonly sizeBytes: number;
  /** A claim on the same disk, as `<namespace>/<name>`. */
  readonly beside?: string;
  /** Verifies the whole backup without a copy. It replaces the test unless the copy is known to fit. */
  readonly read?: () => Promise<unknown>;
}

export type HolderKind = "volumes" | "database" | "bucket" | "snapshot";

/** Data that is backed up and restored as one. Its errors state the cause and the fix. */
export interface Holder {
  /** What the owner types: an application, a tenant, another namespace, or a part such as `etcd`. */
  readonly owner: string;
  readonly kind: HolderKind;
  /** Tells apart several of one owner and kind, such as the databases of a tenant. */
  readonly name?: string;
  /** Holders with the same value share each backup, so `backUp` runs for one of them. */
  readonly sharedAs?: string;
  /** The data can be restored to any moment since its first backup. */
  readonly isContinuous?: true;
  /** It is a whole share, to which others write too. */
  readonly isExport?: boolean;
  /** A claim that has only backups of earlier days. */
  readonly isOptedOut?: boolean;
  /** Oldest first. Empty before the first backup. */
  readonly list: (log: Log) => Promise<readonly Backup[]>;
  /** Of a claim: a template for `runStep` whose pod reads the backups, and mounts nothing. */
  readonly reader?: Json;
  /** Returns when the backup is in the bucket. It must work while the owner's pods do not run. */
  readonly backUp: (log: Log) => Promise<void>;
  /** Of a continuous holder: makes the present moment restorable, with less work than `backUp`. */
  readonly flush?: (log: Log) => Promise<void>;
  /**
   * Restores a backup beside the data, verifies it, and deletes the copy, also after Ctrl-C.
   *
   * @param owners of those with the same `sharedAs`; by default all
   * @returns a text that replaces `testResult`, if any
   */
  readonly test?: (backup: Backup, log: Log, owners?: readonly string[]) => Promise<unknown>;
  /** The room that `test` needs; of several, one at a time. It first deletes what a killed test has left there. */
  readonly testNeeds?: (backup: Backup, log: Log) => Promise<TestNeeds | readonly TestNeeds[]>;
  /** Fails if the archive ends before the live data. @returns why they cannot be compared */
  readonly compareEnd?: (log: Log) => Promise<string | undefined>;
  /** The API path of a CronJob, each of whose successful runs adds a backup to `list`. */
  readonly cronJob?: string;
  /** What `test` shows, if that is less than `restored and verified`. */
  readonly testResult?: string;
  /** Verifies the backup while the users still run, and changes no data. Absent if a runbook restores it. */
  readonly prepareRestore?: (request: RestoreRequest) => Promise<PreparedRestore>;
  /**
   * The workloads that a restore stops: those of this namespace that mount one of `claims`, or else all of it.
   * By default, those of the namespace `owner`.
   */
  readonly users?: { readonly namespace: string; readonly claims?: readonly string[] };
}

/** The default export of a feature's `backup.ts` is a list of these. */
export interface HolderSearch {
  /** What it looks for, such as `buckets`. */
  readonly what: string;
  /** Its holders are the databases of applications. A restore asks it for the holder of a database. */
  readonly findsDatabases?: true;
  /**
   * The holders that have a destination for their backups. It changes nothing, and starts no pod.
   *
   * @param owner only its holders are needed; others may be returned
   */
  readonly find: (context: BackupContext, owner?: string) => Promise<readonly Holder[]>;
}
