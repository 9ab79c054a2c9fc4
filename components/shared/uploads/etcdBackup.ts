/** Namespace whose pods may read etcd snapshots from the Talos API. */
export const etcdBackupNamespace = "etcd-backup";

/** Talos role that can only read etcd snapshots. */
export const etcdBackupRole = "os:etcd:backup";

/** Names of encrypted snapshots, in the pod and in the bucket: the time of the snapshot and this suffix. */
export const snapshotPattern = "*.snapshot.age";
