import { formatValue } from "../../../../config/problems/problem";
import { refuseSeveral, UsageError } from "../../../base/command/exitCodes";
import { requireDumps } from "../../../stack/cluster/lostDatabases";
import type { Invocation } from "../../../stack/command";
import { type DeployedApp, findApp, hasStoppedEntry } from "../deployedApp";
import { dumpOf, loadDump } from "./database";
import { archiverOf } from "./source";
import { copyIntoVolume } from "./volume";

interface Options {
  readonly volume: string | undefined;
  readonly owner: string | undefined;
  readonly replace: boolean;
  readonly database: boolean;
  readonly skipBackup: boolean;
  readonly stack?: string | undefined;
}

function ownerOf(written: string): number {
  const [, id] = /^(\d{1,5})(:\1)?$/.exec(written) ?? [];
  if (id !== undefined) return Number(id);
  throw new UsageError(
    `--owner: expected the number of a user, got ${formatValue(written)}`,
    "write it as 1000",
  );
}

/** Checks the arguments before anything is stopped. @throws UsageError */
function workOf(invocation: Invocation<Options>): (app: DeployedApp) => Promise<void> {
  const { options } = invocation;
  const [, source = ""] = invocation.args;
  const { database, volume, replace } = options;
  if (database) {
    refuseSeveral({ database, volume, owner: options.owner, replace });
    const dump = dumpOf(invocation, source);
    return (app) => loadDump(invocation, app, dump);
  }
  const archiver = archiverOf(source);
  const owner = options.owner === undefined ? undefined : ownerOf(options.owner);
  return (app) => copyIntoVolume(invocation, app, archiver, { ...options, owner, source });
}

export async function run(invocation: Invocation<Options>): Promise<number> {
  const work = workOf(invocation);
  const app = await findApp(invocation);
  await app.cluster.announce();
  if (!invocation.options.database)
    await requireDumps(invocation, { apps: [app.name] }, "the copy");
  await work(app);
  if (hasStoppedEntry(app))
    invocation.progress.say("After the last copy, remove 'stopped: true', and run 'hybrid up'.");
  return 0;
}
