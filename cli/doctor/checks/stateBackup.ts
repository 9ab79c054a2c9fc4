import { BackupError } from "../../backup/backupError";
import { Remote } from "../../backup/remote";
import { loadSettings } from "../../backup/settings";
import { type Check, type Finding, ok, problem, unknown } from "../check";
import type { CheckContext } from "../checkContext";

/** Time of the last deployment; undefined before the first one. @throws UnavailableError */
async function lastUpdate(context: CheckContext): Promise<Date | undefined> {
  const stack = (await context.pulumi.stacks()).find(({ name }) => name === context.stack);
  return stack?.lastUpdate === undefined ? undefined : new Date(stack.lastUpdate);
}

async function compareTimes(
  { project, stack }: CheckContext,
  remote: string,
  updated: Date,
): Promise<Finding> {
  const backups = await new Remote(remote).list();
  const newest = backups.findLast(
    (backup) => backup.project === project && backup.stack === stack && backup.isVerified,
  );
  const fix = `hybrid state backup --stack ${stack}`;
  if (newest === undefined) return problem(stack, `no backup at ${remote}`, fix);
  const time = newest.time.toISOString();
  return newest.time >= updated
    ? ok(stack, `the backup of ${time} contains the last update`)
    : problem(stack, `updated at ${updated.toISOString()}, after the backup of ${time}`, fix);
}

/** Checks that the newest backup of the state contains the last update. */
export const stateBackup: Check = {
  name: "state-backup",
  run: async (context) => {
    const updated = await lastUpdate(context);
    if (updated === undefined) return [ok(context.stack, "not deployed yet")];
    const handle = (finding: typeof problem, fix: string) => (error: unknown) => {
      if (!(error instanceof BackupError)) throw error;
      const [first = "", second = ""] = error.message.split("\n");
      return finding(context.stack, `${first} ${second.trim()}`.trim(), fix);
    };
    // Without valid settings there are no backups. A remote that does not respond can have some.
    const options = { remote: process.env["REMOTE"] };
    const finding = await loadSettings(context.directory, options, "backup").then(
      ({ remote }) =>
        compareTimes(context, remote, updated).catch(
          handle(unknown, "check 'remote' in backup.yaml"),
        ),
      handle(problem, "configure backups: docs/state-backup.md"),
    );
    return [finding];
  },
};
