import { messageOf } from "../../../base/messageOf";
import { isEmpty } from "../../../base/pulumi/state";
import { sheetProblem } from "../../backups/sheet/record";
import { positionOf } from "../../backups/state/descent";
import {
  type Destination,
  destinationsOf,
  isOnThisMachine,
  stackSettings,
} from "../../backups/state/destinations";
import { outdatedBy, stockAt } from "../../backups/state/newest";
import { BackupError } from "../../stack/bucket/backupError";
import { type Check, type CheckContext, type Finding, ok, problem, unknown } from "../checks/check";

/** When the backend has last written the stack. A backend of files also counts `pulumi stack init`. @throws UnavailableError */
async function lastUpdate(context: CheckContext): Promise<Date | undefined> {
  const stack = (await context.state.stacks()).find(({ name }) => name === context.stack);
  return stack?.lastUpdate === undefined ? undefined : new Date(stack.lastUpdate);
}

const firstLines = (message: string): string =>
  message
    .split("\n", 2)
    .map((line) => line.trim())
    .join(" ");

const notDeployed = "not deployed yet";

/** The clocks of two machines differ by less. */
const clockSkewMilliseconds = 3_600_000;

async function compareWith(
  context: CheckContext,
  destination: Destination,
  listed: Date,
): Promise<Finding> {
  const [{ stack, state }, { store }] = [context, destination];
  const stock = await stockAt(context, destination);
  const own = await state.overview();
  const outdated = stock.newest && outdatedBy(stack, own, [stock]);
  if (outdated) return problem(stack, outdated.seen, outdated.fix.replace("\n", ". "));
  if (isEmpty(own)) return ok(stack, notDeployed);
  // Pulumi Cloud also lists an import as an update, such as the one with which a backup raises the generation.
  const written = stock.newest ? positionOf(own).written : 0;
  const updated = written > 0 && written < listed.getTime() ? new Date(written) : listed;
  const latest = Math.max(Date.now(), updated.getTime()) + clockSkewMilliseconds;
  const newest = stock.backups.findLast(({ time }) => time.getTime() < latest);
  const fix = `hybrid state backup --stack ${stack}`;
  if (newest === undefined) return problem(stack, `no backup at ${store.root}`, fix);
  const backup = `the backup of ${newest.time.toISOString()} at ${store.root}`;
  return newest.time >= updated
    ? ok(stack, `${backup} contains the last update`)
    : problem(stack, `updated at ${updated.toISOString()}, after ${backup}`, fix);
}

/** Whether each destination has the last update; `local` if all of them are on this machine. */
export async function checkDestinations(
  context: CheckContext,
): Promise<{ readonly findings: readonly Finding[]; readonly local?: string }> {
  const { directory, stack } = context;
  const updated = await lastUpdate(context);
  if (updated === undefined) return { findings: [] };
  const isNew = isEmpty(await context.state.overview());
  const handle = (finding: typeof problem, fix: string) => (error: unknown) => {
    if (!(error instanceof BackupError)) throw error;
    return finding(stack, firstLines(error.message), fix);
  };
  // Without valid settings there are no backups. A remote that does not respond can have some.
  const settings = await stackSettings(directory, stack, "backup", process.env["REMOTE"]).catch(
    handle(problem, "configure backups: docs/operate/backups.md#backups-of-the-state"),
  );
  if ("outcome" in settings) return { findings: isNew ? [] : [settings] };
  const { all, problems } = await destinationsOf(context, settings);
  const findings = await Promise.all(
    all.map((destination) =>
      compareWith(context, destination, updated).catch(
        handle(
          unknown,
          destination.store.isBucket ? "check hybrid:backup" : "check 'remote' in backup.yaml",
        ),
      ),
    ),
  );
  // An empty state needs no backup. Its only problem is a backup that shows that it had resources.
  if (isNew) return { findings: findings.filter(({ outcome }) => outcome === "problem") };
  const unchecked = problems.map((text) => unknown(stack, firstLines(text), "check hybrid:backup"));
  const [first] = all;
  const isLocal =
    problems.length === 0 && all.every((destination) => isOnThisMachine(destination, directory));
  return {
    findings: [...findings, ...unchecked],
    ...(isLocal && first && { local: first.store.root }),
  };
}

async function checkSheet(context: CheckContext): Promise<readonly Finding[]> {
  const fix = `hybrid sheet --stack ${context.stack}, and keep the page away from this machine`;
  try {
    const seen = await sheetProblem(context);
    return seen === undefined ? [] : [problem("keys", seen, fix)];
  } catch (error) {
    return [unknown("keys", firstLines(messageOf(error)), fix)];
  }
}

/** Checks that the last update of the state, and the keys of its backups, exist on another machine. */
export const stateBackup: Check = {
  name: "state-backup",
  run: async (context) => {
    const { findings, local } = await checkDestinations(context);
    if (findings.length === 0) return [ok(context.stack, notDeployed)];
    if (local === undefined) return [...findings, ...(await checkSheet(context))];
    return [
      ...findings.filter(({ outcome }) => outcome !== "ok"),
      problem(
        "keys",
        `the backups of the state, with all keys of the cluster, exist only on this machine, in ${local}`,
        `set hybrid:backup (docs/operate/backups.md), or 'remote' in backup.yaml. Then run: hybrid up --stack ${context.stack} && hybrid sheet --stack ${context.stack}`,
      ),
    ];
  },
};
