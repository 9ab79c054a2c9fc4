import { exitCodes } from "../../base/command/exitCodes";
import type { UpContext } from "./context";
import { deploy } from "./deploy";
import { finish } from "./finish";
import { formerVersions, waysBackText } from "./goBack";
import { prepare, type Prepared } from "./prepare";
import { LeftoverError } from "./temporaryServers";
import { updatesOf } from "./updateBackups";
import { offerVerification } from "./verification";
import type { Invocation } from "../../stack/command";
import { extended } from "../../stack/context";
import { labStack } from "../../stack/selectStack";
import { migrateState } from "../../stack/state/migrateState";
import { logFileOf } from "../../stack/state/runEngine";

export type UpInvocation = Invocation<{
  readonly yes: boolean;
  readonly refresh: boolean;
  readonly skipCheck: readonly string[];
  readonly skipBackup: readonly string[];
  readonly verbose: boolean;
}>;

/** Also a run without a change migrates the state. */
async function prepareAndMigrate(
  context: UpContext,
  skipped: readonly string[],
): Promise<Prepared> {
  const prepared = await prepare(context, skipped);
  const { resources } = (await context.state.overview()).deployment;
  await migrateState(context, context.progress.say, resources);
  return prepared;
}

/** @param undo runs if the command ends before the deployment */
export async function run(invocation: UpInvocation, undo?: () => void): Promise<number> {
  const { options, interruption } = invocation;
  const beforeDeployment = (error: unknown): never => {
    undo?.();
    if (!interruption.aborted || error instanceof LeftoverError) throw error;
    throw new Error("interrupted: nothing was deployed", { cause: error });
  };
  const context: UpContext = extended(invocation, {
    logFile: logFileOf(invocation, "up"),
    consent: { yes: options.yes, otherwise: "nothing was deployed" },
    refreshes: options.refresh,
    skipsBackupOf: options.skipBackup,
    isSimulated: invocation.stack === labStack,
  });
  const prepared = await prepareAndMigrate(context, options.skipCheck).catch(beforeDeployment);
  let code: number = exitCodes.failure;
  let isDeployed = false;
  try {
    if (prepared.hasChanges) await deploy(context, prepared);
    isDeployed = true;
    // The lab has no backups, and prints its own result.
    code = context.isSimulated ? exitCodes.success : await finish(context, prepared);
  } finally {
    const ways = [
      ...waysBackText(prepared.waysBack ?? [], isDeployed),
      ...(code === exitCodes.success
        ? []
        : formerVersions(context, updatesOf(prepared.plan), prepared.waysBack)),
    ];
    for (const text of ways) context.progress.say(`\n${text}`);
  }
  if (!prepared.isFirst || context.isSimulated) return code;
  const verified = await offerVerification(context);
  return code === exitCodes.success ? verified : code;
}
