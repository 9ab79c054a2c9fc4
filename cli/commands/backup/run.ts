import { messageOf } from "../../../config/messageOf";
import type { Invocation } from "../../stack/command";
import { UsageError } from "../../base/command/exitCodes";
import { kubeconfigFiles } from "../../stack/cluster/kubeconfigFiles";
import { Progress } from "../../base/terminal/progress";
import { connect } from "../../stack/cluster/connect";
import { wantedOf } from "../../stack/wantedSettings";
import { backupContext, deployedSettings } from "../../backups/data/context";
import { backUpScope, listScope, testScope } from "./commands";
import { type Scope, scopeOf } from "./scope";
import { state } from "../../backups/data/state";

/** Without the cluster, the state is left. */
async function withScope(
  { directory, stack, args, interruption }: Invocation,
  progress: Progress,
  work: (scope: Scope) => Promise<number>,
): Promise<number> {
  const wanted = wantedOf(directory, stack);
  const kubeconfig = kubeconfigFiles();
  const needsCluster = args.join() !== "state";
  let failure = "";
  const connection = await (needsCluster
    ? progress
        .phase("reading the cluster", () => connect(wanted.settings, kubeconfig))
        .catch((error: unknown) => {
          // Another cluster is a mistake in the command.
          if (error instanceof UsageError) throw error;
          failure = messageOf(error);
          return undefined;
        })
    : undefined);
  try {
    const absent = (): Promise<never> => Promise.reject(new Error(failure));
    const cluster = connection ?? { ask: absent, askText: absent };
    const settings = connection ? await deployedSettings(wanted, cluster) : wanted.settings;
    const context = backupContext(
      { directory, stack, cluster, kubeconfig, interruption },
      settings,
    );
    const withoutCluster = [
      state,
      ...(needsCluster ? [{ what: "the cluster", find: absent }] : []),
    ];
    return await work(await scopeOf(context, args, connection ? undefined : withoutCluster));
  } finally {
    connection?.close();
  }
}

interface BackupOptions {
  readonly test: boolean;
  readonly at: string | undefined;
  readonly verbose: boolean;
}

export function runBackup(invocation: Invocation<BackupOptions>): Promise<number> {
  const { args: names, options, interruption } = invocation;
  if (options.at !== undefined && !options.test)
    throw new UsageError("--at: selects the backup of a test. Fix: add --test, or omit --at");
  const progress = new Progress({ isVerbose: options.verbose });
  const command = { names, progress, interruption };
  return withScope(invocation, progress, (scope) =>
    options.test ? testScope(scope, command, options.at) : backUpScope(scope, command),
  );
}

export function runList(invocation: Invocation<{ readonly json: boolean }>): Promise<number> {
  const { args: names, options, interruption } = invocation;
  const progress = new Progress({ screen: process.stderr });
  return withScope(invocation, progress, async (scope) => {
    const { text, code } = await listScope(scope, { names, progress, interruption }, options.json);
    console.log(text);
    return code;
  });
}
