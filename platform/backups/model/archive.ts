/* PostgreSQL's archive is encrypted by rclone's `crypt`. A file keeps its name, and gets a suffix. */

/** The derived key of the archive. */
export const archiveKey = ["postgres", "archive"] as const;

/** Where the cluster has that key. */
export const archiveKeySecret = {
  namespace: "databases",
  name: "archive-key",
  key: "key",
} as const;

/** rclone before 1.63 knows no other. */
export const encryptedSuffix = ".bin";

/** On the `ObjectStore`, whose own endpoint is that of the archive server. */
export const bucketEndpointAnnotation = "hybrid.cluster/bucket-endpoint";
