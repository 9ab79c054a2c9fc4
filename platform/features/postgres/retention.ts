import type { BucketSettings } from "../../../config/sections/bucket";
import { scriptFile } from "../../../base/kubernetes/scriptFile";
import { testedFile } from "../../../migrations/backups/clearArchive";
import { periodHours } from "../monitoring/requests";

/** A backup stays until its successor has the age of the retention, and the newest one can be a period old. */
const twoPeriodsOf = ({ cron }: BucketSettings): number => periodHours(cron) / 12;

/**
 * A base backup and its WAL expire once a later one of the same data precedes the newest one by the retention, and by
 * that of the files. Nothing expires while a restore or a pause of four weeks lies within that time. Barman's own
 * policy counts from today, so it would delete what a late restore needs. An unencrypted file also waits for `testedFile`.
 *
 * @param files the bucket of the volumes
 */
export const retentionScript = (own: BucketSettings, files: BucketSettings | undefined): string =>
  scriptFile(__dirname, "retention.sh", {
    DAYS: own.retentionDays,
    FILE_DAYS: files ? files.retentionDays + twoPeriodsOf(files) : 0,
    TESTED: testedFile,
    PAUSE_DAYS: Math.max(28, twoPeriodsOf(own)),
  });
