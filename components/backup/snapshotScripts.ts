import { restoreMarker } from "./names";
import { failedRun, openSeries } from "./series";

/* Scripts that take a snapshot of an application's volumes, for the restic image. Kubernetes would turn `$$` into `$`. */

/** Has a mount point for each claim. */
export const volumeDirectory = "/volumes";

/** Has the copies of `consistentCopies.ts`. No claim has such a name, and `*` does not match it. */
export const copyDirectory = `${volumeDirectory}/.copies`;

/** The `host` of a snapshot tells why it was taken. */
export const snapshotHosts = { backup: "app", beforeRestore: "before-restore" } as const;

/** Defines `literal`, which turns a path into a pattern of restic. */
export const literal = `literal() { printf '%s\\n' "$1" | sed 's/[[*?\\\\]/\\\\&/g'; }`;

/** SQLite applies these files to the database beside them, so they must not meet another version of it. */
export const journals = "-wal -shm -journal";

const takeSnapshot = (host: string, options = ""): string => `
${openSeries}
${literal}
# Only root may be able to read lost+found.
set -- --exclude '${volumeDirectory}/*/lost+found' --exclude '${volumeDirectory}/*/${restoreMarker}'
[ ! -e ${copyDirectory}/index ] || while IFS= read -r line; do
  # A copy of a whole volume leaves its mount point in the snapshot.
  case \${line#* } in
    ${volumeDirectory}/*/*) for suffix in '' ${journals}; do set -- "$@" --exclude "$(literal "\${line#* }$suffix")"; done ;;
    *) set -- "$@" --exclude "\${line#* }/*" ;;
  esac
done <${copyDirectory}/index
[ ! -e ${copyDirectory}/failed ] || set -- "$@" --tag ${failedRun}
for volume in ${volumeDirectory}/*; do add_volume "$volume"; done
take_snapshot --host ${host} ${options} "$@" ${volumeDirectory}
`;

/** Takes a snapshot. The backup server verifies and expires it, so the settings have no effect here. */
export const backupScript = (_settings?: unknown): string => `${takeSnapshot(snapshotHosts.backup)}
[ -e ${copyDirectory}/failed ] || exit 0
cat ${copyDirectory}/failed
echo "The backup has these files as they were, which may be inconsistent. Fix: correct the cause, or the application's 'sqlite' or 'backupCopies'. To accept such files of a database server, set 'copyDatabases: false'"
exit 1
`;

/** The part of a repair that needs the volumes: uploads again what they still have. */
export const repairScript = takeSnapshot(snapshotHosts.backup, "--force");

/** The same for volumes that a restore or a copy has left incomplete. Its snapshot is never `latest`. */
export const repairStoppedScript = takeSnapshot(snapshotHosts.beforeRestore, "--force");

/** Saves what a restore is about to replace. */
export const saveScript = takeSnapshot(snapshotHosts.beforeRestore);
