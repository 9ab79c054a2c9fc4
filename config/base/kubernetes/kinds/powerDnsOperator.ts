import type { Condition, CustomObject } from "./live";

/** A `ClusterZone` or a `ClusterRRset` of dns.cav.enablers.ob/v1alpha2. They share these fields. */
export type PowerDnsObject = CustomObject<{
  status: {
    conditions: Condition[];
    syncStatus: string;
  };
}>;
