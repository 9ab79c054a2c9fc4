/** Label of the pods that may connect to a backup server. */
export const backupLabel = { "hybrid.cluster/volume-backup": "true" } as const;

/** Labels of the pods of all backup servers. */
export const serverLabels = { "app.kubernetes.io/name": "backup-server" } as const;

/** The Secret of a client, and its keys. */
export const clientSecret = {
  name: "hybrid-backup",
  login: "login",
  password: "password",
} as const;

/** The Secret beside the servers. It also has the keys of `bucketSecretKeys` and `oldPasswordData`. */
export const platformSecret = {
  name: "backup",
  /** All logins and passwords of repositories follow from it. */
  key: "key",
} as const;

/** The ConfigMap for the logins of names that the program does not know: an `htpasswdLine` by name. */
export const admittedConfigMap = "admitted";

/** The Secret with the `htpasswdLine` of each name that the program knows. */
export const loginsSecret = { name: "logins", key: "htpasswd" } as const;

/** The exit code of a script that restores, if another attempt would fail too. */
export const refusalCode = 65;

/** This file is at the top of a volume while a restore writes to it. No backup has it. */
export const restoreMarker = ".hybrid-restore";
