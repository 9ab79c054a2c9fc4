import type { StateResource } from "../../base/pulumi/state";

/* What the program hands to `cli/deploy/plain/main.ts`, on standard input. That process reads no stack file and no state. */

/** A resource that the run can change. */
export interface ResourceChange {
  readonly urn: string;
  readonly before?: { readonly inputs: Readonly<Record<string, unknown>> } | undefined;
  readonly after?: { readonly inputs: Readonly<Record<string, unknown>> } | undefined;
}

export interface FolderRequest {
  /** `check` also marks the folder of a running cluster. */
  readonly step: "check" | "mark";
  /** The settings as JSON, without applications. The plan of each feature has only its `backups`. */
  readonly settings: object;
  readonly secrets: Readonly<Record<string, string | undefined>>;
  readonly seed: string | undefined;
  readonly isInCode: boolean;
}

export interface BackupRequest {
  readonly step: "backup" | "base-backup";
  /** The configuration of the run, by full keys, with secrets in clear. */
  readonly config: Readonly<Record<string, string>>;
  readonly changes: readonly ResourceChange[];
}

export type ProtectionRequest = (FolderRequest | BackupRequest) & {
  readonly stack: string;
  /** The state of the cluster, with the outputs in clear. */
  readonly resources: readonly StateResource[];
};
