import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { type Json, textAt } from "../../../config/json";
import { messageOf } from "../../../config/messageOf";
import type { Invocation } from "../../base/command/definition";
import { exitCodes } from "../../base/command/exitCodes";
import { writeCredentials } from "../credentials/run";
import { createContext } from "../../stack/createContext";
import { confirm } from "../../base/terminal/confirm";
import { claimFolder } from "../../stack/bucket/owner";
import { Progress } from "../../base/terminal/progress";
import { clusterStatus } from "../../health/status/clusterStatus";
import { hasFailedDeployment } from "../../health/status/report";
import { backUpState } from "../../deploy/up/backup";
import type { UpContext } from "../../deploy/up/context";
import { deploy } from "../../deploy/up/deploy";
import { takeFirstBaseBackups } from "../../deploy/up/firstBaseBackups";
import { waysBackText } from "../../deploy/up/goBack";
import { prepare, type Prepared, settingsOf } from "../../deploy/up/prepare";
import { isMissingBucket, resultScreen, vaultSetupFile } from "../../deploy/up/result";
import { LeftoverError } from "../../deploy/up/temporaryServers";
import { offerVerification } from "../../deploy/up/verification";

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

function writeVaultSetup({ directory, stack }: UpContext, script: string): void {
  if (script === "") return;
  const file = path.join(directory, vaultSetupFile(stack));
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, script);
}

/** The next run tries again, and the doctor reports a bucket that does not answer. */
async function markFolder({ directory, stack, settings, progress }: UpContext): Promise<void> {
  await claimFolder(createContext(directory, stack, settings)).catch((error: unknown) => {
    progress.say(
      `warning: the folder of hybrid:backup is not marked as this cluster's: ${messageOf(error)}`,
    );
  });
}

/** The backup comes first: it alone cannot be repeated after the state is lost. */
export async function finish(
  context: UpContext,
  { hasChanges, findings, plan }: Pick<Prepared, "hasChanges" | "findings" | "plan">,
): Promise<number> {
  const { directory, stack, settings, progress, interruption } = context;
  const backup = await backUpState(context, hasChanges);
  try {
    interruption.throwIfAborted();
    const outputs = await progress.phase("writing the credentials", async () => {
      await writeCredentials(directory, stack, settings);
      return (await createContext(directory, stack, settings).outputs()) as Json;
    });
    await markFolder(context);
    writeVaultSetup(context, textAt(outputs, "vaultSetup"));
    const hasBaseBackups = await takeFirstBaseBackups(context, plan);
    const kubeconfig = path.join(directory, "kubeconfig");
    const status = await progress
      .phase("reading the cluster", () =>
        clusterStatus({ stack, settings, isDeployed: true }, kubeconfig),
      )
      .catch(messageOf);
    const buckets = findings.filter(isMissingBucket);
    progress.say(`\n${resultScreen({ ...context, outputs, status, backup, findings: buckets })}`);
    const isDown = typeof status === "string" || hasFailedDeployment(status.report);
    return backup.hasFailed || !hasBaseBackups || isDown ? exitCodes.failure : exitCodes.success;
  } catch (error) {
    if (backup.remote === undefined) progress.say(backup.task ?? "");
    if (!interruption.aborted) throw error;
    throw new Error(
      `interrupted: the stack is deployed. Fix: 'hybrid up --stack ${stack}' does the rest`,
      { cause: error },
    );
  }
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
