import { messageOf } from "../../../config/messageOf";
import { backupContext, deployedSettings } from "../../backups/data/context";
import type { HolderSearch } from "../../backups/data/holder";
import { state } from "../../backups/data/state";
import { UsageError } from "../../base/command/exitCodes";
import type { Invocation } from "../../stack/command";
import { extended } from "../../stack/context";
import { wantedOf } from "../../stack/wantedSettings";
import { backUpScope, listScope, testScope } from "./commands";
import { type Scope, scopeOf } from "./scope";

/** The data that the arguments name. If the cluster does not answer, that is only the state. */
async function namedScope(invocation: Invocation): Promise<Scope> {
  const { directory, stack, args, cluster, progress } = invocation;
  const wanted = wantedOf(directory, stack);
  const withoutCluster = (...others: readonly HolderSearch[]): Promise<Scope> =>
    scopeOf(backupContext(invocation, wanted.settings), args, [state, ...others]);
  if (args.join() === "state") return withoutCluster();
  try {
    await progress.phase("reading the cluster", () => cluster.server());
  } catch (error) {
    // Another cluster is a mistake in the command.
    if (error instanceof UsageError) throw error;
    return withoutCluster({
      what: "the cluster",
      find: () => Promise.reject(new Error(messageOf(error))),
    });
  }
  await cluster.announce();
  return scopeOf(backupContext(invocation, await deployedSettings(wanted, cluster)), args);
}

interface BackupOptions {
  readonly test: boolean;
  readonly at: string | undefined;
}

export async function runBackup(invocation: Invocation<BackupOptions>): Promise<number> {
  const { test, at } = invocation.options;
  if (at !== undefined && !test)
    throw new UsageError("--at: selects the backup of a test. Fix: add --test, or omit --at");
  const scope = await namedScope(invocation);
  return test ? testScope(scope, invocation, at) : backUpScope(scope, invocation);
}

export async function runBackups(
  invocation: Invocation<{ readonly json: boolean }>,
): Promise<number> {
  const listing = extended(invocation, { cluster: invocation.cluster.forListing });
  const scope = await namedScope(listing);
  const { text, code } = await listScope(scope, invocation, invocation.options.json);
  invocation.terminal.print(text);
  return code;
}
