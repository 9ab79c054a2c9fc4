import { images } from "../../../catalog/images";
import { scriptFile } from "../../../base/kubernetes/scriptFile";
import { copyDirectory, sqliteStamp } from "./snapshotScripts";

/* The step of a backup's pod that finds SQLite databases by their header, and copies them before restic runs. */

/** The values of sqliteCopies.py. */
export const sqliteValues = {
  COPIES: copyDirectory,
  STAMP: sqliteStamp,
  /** A database without a write for this long needs no copy. It is longer than the pause of a weekly job. */
  RESTING_SECONDS: 8 * 86_400,
  /** A write of this age counts as one during the backup, because an NFS server has its own clock. */
  RECENT_SECONDS: 3_600,
  SEARCH_SECONDS: 30 * 60,
  /** For one database. */
  RETRY_SECONDS: 60,
  /** No copy starts later. */
  TOTAL_SECONDS: 2 * 3_600,
  /** A restore starts restic several times for each copy. */
  MAX_COPIES: 500,
  /** The limit for a database without a recent write. */
  MAX_QUIET_COPIES: 100,
} as const;

/** No claim has two hyphens in a row. */
export const copyMount = { name: "consistent--copies", mountPath: copyDirectory } as const;

export const copyVolume = { name: copyMount.name, emptyDir: {} } as const;

export interface Mount {
  readonly name: string;
  readonly mountPath: string;
}

/**
 * It must follow the other copies, whose paths it skips. The variable `ROOM_BYTES` limits the size of all its
 * copies, and `SKIPS` has the `skipPatterns` of a share.
 *
 * @param temporary the `/tmp` of restic's container
 */
export const sqliteStep = (temporary: Mount, volumes: readonly Mount[]) => ({
  name: "sqlite",
  image: images.python,
  command: ["python3", "-I", "-c", scriptFile(__dirname, "sqliteCopies.py", sqliteValues)],
  args: volumes.map(({ mountPath }) => mountPath),
  volumeMounts: [temporary, ...volumes.map((mount) => ({ ...mount, readOnly: true })), copyMount],
});
