import type { Condition, CustomObject } from "./live";

interface SyncStatus {
  conditions: Condition[];
  observedGeneration: number;
  syncStatus: string;
}

/** A `ClusterZone` or a `ClusterRRset` of dns.cav.enablers.ob/v1alpha2. They share these fields. */
export type PowerDnsObject = CustomObject<{ status: SyncStatus }>;

/** A `ClusterRRset` of dns.cav.enablers.ob/v1alpha2. */
export type ClusterRRset = CustomObject<{
  spec: { name: string; type: string; zoneRef: { name: string } };
  status: SyncStatus;
}>;
