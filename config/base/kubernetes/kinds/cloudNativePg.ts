import type { Condition, CustomObject } from "./live";

/** A `Cluster` of postgresql.cnpg.io/v1. */
export type PostgresCluster = CustomObject<{
  spec: {
    instances: number;
  };
  status: {
    conditions: Condition[];
    currentPrimary: string;
    phase: string;
    phaseReason: string;
    readyInstances: number;
    targetPrimary: string;
  };
}>;
