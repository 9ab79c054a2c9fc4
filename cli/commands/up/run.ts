import path from "node:path";
import type { Invocation } from "../../stack/command";
import { exitCodes } from "../../base/command/exitCodes";
import { confirm } from "../../base/terminal/confirm";
import { Progress } from "../../base/terminal/progress";
import type { UpContext } from "../../deploy/up/context";
import { deploy } from "../../deploy/up/deploy";
import { waysBackText } from "../../deploy/up/goBack";
import { prepare, settingsOf } from "../../deploy/up/prepare";
import { LeftoverError } from "../../deploy/up/temporaryServers";
import { offerVerification } from "../../deploy/up/verification";
import { finish } from "../../deploy/up/finish";

type UpInvocation = Invocation<{
  readonly yes: boolean;
  readonly refresh: boolean;
  readonly skipCheck: readonly string[];
  readonly skipBackup: readonly string[];
  readonly verbose: boolean;
}>;

function contextOf({ directory, stack, options, interruption }: UpInvocation): UpContext {
  const progress = new Progress({ isVerbose: options.verbose });
  return {
    directory,
    stack,
    settings: settingsOf(directory, stack),
    progress,
    interruption,
    logFile: path.join(directory, ".tools", "log", `up-${stack}.log`),
    canAsk: process.stdin.isTTY && !options.yes,
    refreshes: options.refresh,
    skipsBackupOf: options.skipBackup,
    requireConsent: async (question) => {
      if (options.yes) progress.say(`${question} yes`);
      else if (!(await confirm(question, interruption))) {
        const fix = process.stdin.isTTY ? "" : ". Fix: answer yes, or add --yes";
        throw new Error(`not confirmed: nothing was deployed${fix}`);
      }
    },
  };
}

export async function run(invocation: UpInvocation): Promise<number> {
  const { options, interruption } = invocation;
  const beforeDeployment = (error: unknown): never => {
    if (!interruption.aborted || error instanceof LeftoverError) throw error;
    throw new Error("interrupted: nothing was deployed", { cause: error });
  };
  const context = contextOf(invocation);
  const prepared = await prepare(context, options.skipCheck).catch(beforeDeployment);
  let code: number;
  let isDeployed = false;
  try {
    if (prepared.hasChanges) await deploy(context, prepared);
    isDeployed = true;
    code = await finish(context, prepared);
  } finally {
    for (const text of waysBackText(prepared.waysBack ?? [], isDeployed))
      context.progress.say(`\n${text}`);
  }
  if (!prepared.isFirst) return code;
  const verified = await offerVerification(context, context.canAsk ? confirm : undefined);
  return code === exitCodes.success ? verified : code;
}
