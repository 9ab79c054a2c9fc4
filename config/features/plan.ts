import type { InstalledChart, Placement } from "../../catalog";
import type { ContainerSize } from "../../catalog/chart";
import type { ChartValues } from "../../catalog/values";
import type { BucketSettings } from "../bucketSchema";

/** A Helm release of a feature. */
export interface PlannedRelease {
  readonly chart: InstalledChart;
  /** In addition to the resources and replicas of the chart's entry. */
  readonly values: ChartValues;
}

/** A Kubernetes object of a feature. It contains no secret. */
export interface PlannedObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly [field: string]: unknown;
}

/** Pods that no chart's entry lists, such as those that an operator creates. */
export interface PlannedPods {
  readonly name: string;
  /** `members`, `gpu` and `every` stand for one pod on each such node. */
  readonly placement: Placement;
  /** Of one pod, with all of its containers. */
  readonly size: Pick<ContainerSize, "requestMiB" | "limitMiB">;
  /** Default: 1. */
  readonly replicas?: number;
  /** Whether no two pods run on the same VPS. */
  readonly isSpread?: true;
}

/** A job that uploads backups to a bucket. The doctor checks the age of the newest one. */
export interface PlannedBackup {
  /** The data, as the doctor names it. */
  readonly name: string;
  /** Path of the bucket in the stack file, such as `postgres.backup`. */
  readonly path: string;
  /** Undefined if the stack file names no bucket, which the doctor reports. */
  readonly bucket: BucketSettings | undefined;
  /** Matches the names of the backups in the folder of the bucket; a filter of rclone. */
  readonly pattern: string;
  /** The command that creates a backup now, or shows why there is none. */
  readonly command: string;
}

/** Everything that an enabled feature adds to a cluster, as data. */
export interface Plan {
  /** Created first. No application can have one of these names. */
  readonly namespaces?: readonly string[];
  /** Installed in this order, after the network and Vault. */
  readonly releases?: readonly PlannedRelease[];
  /** Created after the releases. */
  readonly objects?: readonly PlannedObject[];
  /** Each gets a listener of the shared Gateway, with a certificate. */
  readonly hostnames?: readonly string[];
  /** Counted in the memory checks, beside the workloads of the releases. */
  readonly pods?: readonly PlannedPods[];
  /** Applied after the documents of the program, and before `hybrid:talosPatches`. */
  readonly talosPatches?: Readonly<
    Partial<Record<"all" | "controlplane" | "worker", readonly object[]>>
  >;
  readonly backups?: readonly PlannedBackup[];
  /** Lines for the summary of a preview. */
  readonly summary?: readonly string[];
}

/** The plan of an enabled feature. */
export interface PlannedFeature {
  /** The section of the stack file: `hybrid:<key>`. */
  readonly key: string;
  readonly title: string;
  /** The validated section. */
  readonly own: unknown;
  readonly plan: Plan;
}
