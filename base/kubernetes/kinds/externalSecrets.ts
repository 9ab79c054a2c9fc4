import type { Condition, CustomObject } from "./live";

interface SyncStatus {
  conditions: Condition[];
  /** Starts with the generation that was synchronized, such as `2-ab12`. */
  syncedResourceVersion: string;
}

/** An `ExternalSecret` of external-secrets.io/v1. */
export type ExternalSecret = CustomObject<{
  spec: { secretStoreRef: { name: string } };
  status: SyncStatus;
}>;

/** A `PushSecret` of external-secrets.io/v1alpha1. */
export type PushSecret = CustomObject<{ status: SyncStatus }>;
