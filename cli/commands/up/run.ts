import { exitCodes } from "../../base/command/exitCodes";
import type { UpContext } from "../../deploy/up/context";
import { deploy } from "../../deploy/up/deploy";
import { finish } from "../../deploy/up/finish";
import { waysBackText } from "../../deploy/up/goBack";
import { prepare } from "../../deploy/up/prepare";
import { LeftoverError } from "../../deploy/up/temporaryServers";
import { offerVerification } from "../../deploy/up/verification";
import type { Invocation } from "../../stack/command";
import { extended } from "../../stack/context";
import { labStack } from "../../stack/selectStack";
import { logFileOf } from "../../stack/state/runEngine";

type UpInvocation = Invocation<{
  readonly yes: boolean;
  readonly refresh: boolean;
  readonly skipCheck: readonly string[];
  readonly skipBackup: readonly string[];
  readonly verbose: boolean;
}>;

export async function run(invocation: UpInvocation): Promise<number> {
  const { options, interruption } = invocation;
  const beforeDeployment = (error: unknown): never => {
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
  const prepared = await prepare(context, options.skipCheck).catch(beforeDeployment);
  let code: number;
  let isDeployed = false;
  try {
    if (prepared.hasChanges) await deploy(context, prepared);
    // The lab has no backups, and prints its own result.
    if (context.isSimulated) return exitCodes.success;
    isDeployed = true;
    code = await finish(context, prepared);
  } finally {
    for (const text of waysBackText(prepared.waysBack ?? [], isDeployed))
      context.progress.say(`\n${text}`);
  }
  if (!prepared.isFirst) return code;
  const verified = await offerVerification(context);
  return code === exitCodes.success ? verified : code;
}
