import type { JsonObject } from "../../../base/json";
import type { Settings } from "../../../config/sections/settings";
import type { Backup, Holder, Log } from "../data/holder";
import type { BucketContext, DataContext } from "./loss";

/** A Kubernetes resource of the program. A Helm release has the kind `Release`. */
export interface ProgramObject {
  readonly urn: string;
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  readonly isAwaited: boolean;
  /** The fixed name of a Namespace, or the namespace of a release with `createNamespace`. */
  readonly createdNamespace?: string;
}

/** What is wanted of an archive. The times are ISO 8601. */
export interface Moment {
  /** By default, its end. */
  readonly until?: string | undefined;
  /** A base backup until this time is preferred. */
  readonly baseUntil?: string | undefined;
}

/** Data of the platform that returns as a whole, before that of any application. */
export interface Store {
  /** As `--skip` takes it. */
  readonly name: string;
  readonly title: string;
  /** The namespaces whose pods wait for it. */
  readonly users: readonly string[];
  /** What backs it up, as `<namespace>/<name>`: a CronJob, or a cluster of CloudNativePG. */
  readonly job: string;
  /** What the owner must do after `--skip`. */
  readonly afterSkip?: string;
  readonly owns: (claim: JsonObject) => boolean;
  /** Oldest first. An archive lists only the closest moment that it reaches. */
  readonly list: (context: BucketContext, moment?: Moment) => Promise<readonly Backup[]>;
  /** It has an archive, from which each user can return to a moment of its own. */
  readonly isContinuous?: true;
  /** It has the data of only one user, so it can return to an earlier moment as a whole. */
  readonly isDedicated?: boolean;
  /** No object of the program but those of its user follows it, so it is restored beside all other data. */
  readonly isIndependent?: boolean;
  /** It returns and runs while a minority of its members has no node. */
  readonly needsOnlyMajority?: true;
  /** Whether the program must not create an object yet. @param hasFailed its restore has, in this run */
  readonly defers?: (object: ProgramObject, hasFailed: boolean) => boolean;
  /** Can be repeated. */
  readonly restore: (context: DataContext, backup: Backup, log: Log) => Promise<void>;
  /** Starts it without data in a cluster that has survived. In a new one, the program does. */
  readonly reset?: (context: DataContext, log: Log) => Promise<void>;
}

/** The default export of a feature's `loss.ts`. */
export interface FeatureLoss {
  readonly stores?: (settings: Settings) => readonly Store[];
  readonly buckets?: {
    /** Holds all of them. Their CronJobs are in its namespace. */
    readonly claim: { readonly namespace: string; readonly name: string };
    /** The named one. Without a name, those of `bucketsOfTenant` until `at`. */
    readonly holders: (
      context: DataContext,
      owner: string,
      wanted: { readonly name: string; readonly at: string | undefined },
      log: Log,
    ) => Promise<readonly Holder[]>;
  };
}
