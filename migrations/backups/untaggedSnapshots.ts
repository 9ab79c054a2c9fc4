/*
 * The snapshots of restic that 0.2.0 to 0.4.0 wrote. They have no tag for their run, for their disks, or for the buckets
 * that their owner had. A restore lists such a snapshot to learn its claims, as it does for an empty volume.
 */

/**
 * For the program of jq that expires snapshots, where `$run` is the tag of the run: a further disk of each snapshot.
 * Untagged snapshots share theirs with no tagged one. So they succeed only each other, and the last one stays.
 */
export const diskOfUntagged = "$run != null";

/** The backups of an owner's buckets within this time count as one run. A bucket with only older ones counts as deleted. */
const bucketRunMilliseconds = 23 * 3_600_000;

/** Whether the backup of a bucket belongs to the run that ended with the backup of `end`. The times are ISO 8601. */
export function isOfUntaggedRun(time: string, end: string): boolean {
  const age = Date.parse(end) - Date.parse(time);
  return age >= 0 && age < bucketRunMilliseconds;
}
