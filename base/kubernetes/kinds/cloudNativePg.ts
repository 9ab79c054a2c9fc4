import type { types } from "@pulumi/kubernetes";
import type { Condition, CustomObject } from "./live";

/** A `Cluster` of postgresql.cnpg.io/v1. */
export type PostgresCluster = CustomObject<{
  spec: {
    bootstrap: { recovery: { recoveryTarget: { backupID: string; targetTLI: string } } };
    imageName: string;
    instances: number;
    plugins: { isWALArchiver: boolean; parameters: { serverName: string } }[];
    postgresql: {
      parameters: Record<string, string>;
      synchronous: { dataDurability: string; method: string; number: number };
    };
    resources: types.output.core.v1.ResourceRequirements;
    storage: { size: string; storageClass: string };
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

/** What the operator reports about an object that it applies inside PostgreSQL. */
interface AppliedStatus {
  applied: boolean;
  message: string;
  observedGeneration: number;
}

/** A `Database` of postgresql.cnpg.io/v1. */
export type PostgresDatabase = CustomObject<{
  spec: { cluster: { name: string }; name: string };
  status: AppliedStatus;
}>;

/** A `DatabaseRole` of postgresql.cnpg.io/v1. */
export type PostgresRole = CustomObject<{
  spec: { cluster: { name: string }; name: string; passwordSecret: { name: string } };
  status: AppliedStatus;
}>;

/** A `Backup` of postgresql.cnpg.io/v1. */
export type PostgresBackup = CustomObject<{
  spec: { cluster: { name: string } };
  status: { error: string; phase: string; startedAt: string; stoppedAt: string };
}>;

/** A `ScheduledBackup` of postgresql.cnpg.io/v1. */
export type ScheduledBackup = CustomObject<{
  status: { error: string };
}>;

/** An `ObjectStore` of barmancloud.cnpg.io/v1. */
export type ObjectStore = CustomObject<{
  spec: { configuration: { destinationPath: string } };
  status: {
    /** The key is the folder of a cluster in the bucket. */
    serverRecoveryWindow: Record<
      string,
      { lastFailedBackupTime: string; lastSuccessfulBackupTime: string }
    >;
  };
}>;
