import { messageOf } from "../../../base/messageOf";
import type { Settings } from "../../../config/sections/settings";
import { backupContext, deployedSettings } from "../../backups/data/context";
import type { HolderSearch } from "../../backups/data/holder";
import { state } from "../../backups/data/state";
import { RestoreLease } from "../../backups/loss/lease";
import { refuseWithRecord } from "../../backups/loss/unfinished";
import { UsageError } from "../../base/command/exitCodes";
import type { Invocation } from "../../stack/command";
import { extended, type StackContext } from "../../stack/context";
import { wantedOf } from "../../stack/wantedSettings";
import { backUpScope, listScope } from "./commands";
import { type Scope, scopeOf } from "./scope";

/** Why the cluster does not answer; undefined if it does. */
async function silenceOf({ cluster, progress }: Invocation): Promise<string | undefined> {
  try {
    await progress.phase("reading the cluster", () => cluster.server());
  } catch (error) {
    // Another cluster is a mistake in the command.
    if (error instanceof UsageError) throw error;
    return messageOf(error);
  }
  await cluster.announce();
  return undefined;
}

/** The data that the arguments name. If the cluster does not answer, that is only the state. */
async function namedScope(
  invocation: Invocation,
  probe = silenceOf,
): Promise<readonly [Scope, StackContext]> {
  const { directory, stack, args, cluster } = invocation;
  const wanted = wantedOf(directory, stack);
  for (const finding of wanted.findings ?? []) invocation.terminal.warn(finding);
  const read = async (settings: Settings, searches?: readonly HolderSearch[]) => {
    const context = backupContext(invocation, settings);
    return [await scopeOf(context, args, searches), context] as const;
  };
  if (args.join() === "state") return read(wanted.settings, [state]);
  const silence = await probe(invocation);
  if (silence === undefined) return read(await deployedSettings(wanted, cluster));
  const find = () => Promise.reject(new Error(silence));
  return read(wanted.settings, [state, { what: "the cluster", find }]);
}

async function runTest(invocation: Invocation<BackupOptions>): Promise<number> {
  const { stack, args: names, options } = invocation;
  const { rehearse } = await import("./rehearsal/rehearse");
  const silence = await silenceOf(invocation);
  const work = async (cluster: StackContext["cluster"]): Promise<number> => {
    const [scope, context] = await namedScope(extended(invocation, { cluster }), () =>
      Promise.resolve(silence),
    );
    return rehearse(context, scope, { names, at: options.at, hasCluster: silence === undefined });
  };
  if (silence !== undefined) return work(invocation.cluster);
  await refuseWithRecord(invocation, invocation.cluster);
  return RestoreLease.duringTest(invocation, stack, work);
}

interface BackupOptions {
  readonly test: boolean;
  readonly at: string | undefined;
}

export async function runBackup(invocation: Invocation<BackupOptions>): Promise<number> {
  const { test, at } = invocation.options;
  if (at !== undefined && !test)
    throw new UsageError("--at: selects the backup of a test", "add --test, or omit --at");
  if (test) return runTest(invocation);
  const [scope] = await namedScope(invocation);
  return backUpScope(scope, invocation);
}

export async function runBackups(
  invocation: Invocation<{ readonly json: boolean }>,
): Promise<number> {
  const listing = extended(invocation, { cluster: invocation.cluster.forListing });
  const [scope] = await namedScope(listing);
  const { text, code } = await listScope(scope, invocation, invocation.options.json);
  invocation.terminal.print(text);
  return code;
}
