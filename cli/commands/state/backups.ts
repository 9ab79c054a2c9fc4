import { messageOf } from "../../../base/messageOf";
import { destinationsOf, listBackups, remoteDestinations } from "../../backups/state/destinations";
import { loadBackupSettings } from "../../backups/state/settings";
import { stacksWithBucket } from "../../backups/state/stackBucket";
import { exitCodes } from "../../base/command/exitCodes";
import { BackupError } from "../../stack/bucket/backupError";
import type { Invocation } from "../../stack/command";

export async function run(
  invocation: Invocation<{ readonly remote: string | undefined; readonly json: boolean }>,
): Promise<number> {
  const { directory, options, bucket, terminal, open } = invocation;
  const unread: string[] = [];
  const stacks = stacksWithBucket(directory, (error) => {
    if (!options.remote) unread.push(`the bucket of a stack is not listed: ${messageOf(error)}`);
  });
  const settings = await loadBackupSettings(
    directory,
    { remote: options.remote, hasBucket: stacks.length > 0 },
    "list",
  );
  const buckets = await Promise.all(
    stacks.map((stack) => destinationsOf(open({ stack }), { ...settings, remote: undefined })),
  );
  const listed = await listBackups({
    all: [...remoteDestinations(bucket, settings), ...buckets.flatMap(({ all }) => all)],
    problems: [...unread, ...buckets.flatMap(({ problems }) => problems)],
  });
  if (listed.errors.length > 0 && listed.backups.length === 0) {
    throw new BackupError(listed.errors.join("\n"));
  }
  const backups = listed.backups.map(
    ({ time, project, stack, sizeBytes, isVerified, destination }) => ({
      time,
      project,
      stack,
      sizeBytes,
      isVerified,
      destination: destination.store.root,
    }),
  );
  if (options.json) terminal.json(backups);
  for (const backup of options.json ? [] : backups) {
    const { time, project, stack, sizeBytes, isVerified, destination } = backup;
    const place = settings.usesBucket ? `  ${destination}` : "";
    const note = isVerified ? "" : "  not verified: the upload failed or is still running";
    terminal.print(`${time.toISOString()}  ${project}/${stack}  ${sizeBytes} bytes${place}${note}`);
  }
  for (const error of listed.errors) terminal.warn(error);
  return listed.errors.length === 0 ? exitCodes.success : exitCodes.incomplete;
}
