import { size } from "./chart";

/** Sizes of containers without a chart, created by the program or by Talos. */
export const containers = {
  /** Sidecars of each Galera node. The stack file sets the size of the main container. */
  galeraInit: size(10, 32, 64),
  galeraAgent: size(10, 32, 64),
  /** Sidecar of Vault. Its request is a part of `vault.memoryMiB`. It needs more only during its probe. */
  vaultReplication: size(10, 16, 128),
  inferenceProxy: size(50, 64, 256),
  oauth2Proxy: size(20, 32, 128),
  homeProxy: size(50, 64, 256),
  csiProvider: size(10, 32, 128),
  /** Talos creates two pods. The home resolver has the same size. */
  coreDns: size(100, 70, 170),
} as const;

/**
 * Sizes of jobs, which run for a short time. The memory checks do not include them, nor the pods for HTTP-01
 * challenges (64 MiB). They use the reserve of each node.
 */
export const jobs = {
  databaseSchema: size(10, 32, 128),
  databaseBackup: size(50, 128, 512),
  zoneSigning: size(10, 32, 96),
  vaultInitialization: size(20, 96, 256),
  vaultSnapshot: size(20, 64, 256),
  etcdSnapshot: size(20, 64, 256),
  volumeBackup: size(50, 128, 1_024),
  /** One for each site with backups of volumes. It is idle between them. */
  backupServer: size(10, 32, 256),
  claimSearch: size(20, 32, 256),
  modelPull: size(100, 256, 2_048),
} as const;
