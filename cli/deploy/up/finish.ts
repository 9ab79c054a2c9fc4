import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { isReady } from "../../../components/shared/kubernetes/readiness";
import { FixableError } from "../../../base/fixableError";
import { type Json, textAt } from "../../../base/json";
import { messageOf } from "../../../base/messageOf";
import { valueAt } from "../../../base/values";
import { readJournal } from "../../backups/loss/journal";
import { exitCodes } from "../../base/command/exitCodes";
import { statusThrough } from "../../health/status/clusterStatus";
import { hasFailedDeployment } from "../../health/status/report";
import type { Snapshot } from "../../health/status/snapshot";
import { writeCredentials } from "../../stack/cluster/credentials";
import { backUpAfterRun } from "./backup";
import { repeatRequests, resolvingNames } from "./certificateRequests";
import type { UpContext } from "./context";
import { completeRecords } from "./dnsRecords";
import { takeFirstBaseBackups } from "./firstBaseBackups";
import { removeGatekeeperPolicies } from "./gatekeeperPolicies";
import { releaseLeftRoom } from "./leftRoom";
import { markFolder } from "./markFolder";
import type { Prepared } from "./prepare";
import { resultScreen, vaultSetupFile } from "./result";
import { uncoveredClaimTasks } from "./uncoveredClaims";

function writeVaultSetup({ directory, stack }: UpContext, script: string): void {
  if (script === "") return;
  const file = path.join(directory, vaultSetupFile(stack));
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, script);
}

async function requestCertificates(
  context: UpContext,
  snapshot: Snapshot,
  resolving: readonly string[],
): Promise<void> {
  const { cluster } = await context.administrator();
  const names = await repeatRequests(cluster, snapshot, resolving).catch((error: unknown) => {
    context.progress.say(`warning: no certificate was requested again: ${messageOf(error)}`);
    return [];
  });
  if (names.length > 0)
    context.progress.say(`requested the certificate of ${names.join(", ")} again`);
}

async function reachesVault(context: UpContext): Promise<boolean> {
  const stores = await context
    .administrator()
    .then(({ cluster }) =>
      cluster.impatient.list("/apis/external-secrets.io/v1/clustersecretstores"),
    )
    .catch(() => []);
  return stores.length > 0 && stores.every(isReady);
}

/** The backup comes first: it alone cannot be repeated after the state is lost. */
export async function finish(
  context: UpContext,
  { hasChanges, isFirst, plan, tasks }: Omit<Prepared, "warnings">,
): Promise<number> {
  const { stack, settings, progress, interruption } = context;
  const backup = await backUpAfterRun(context, hasChanges);
  try {
    interruption.throwIfAborted();
    const outputs = await progress.phase("writing the credentials", async () => {
      await writeCredentials(context);
      return (await context.state.outputs()) as Json;
    });
    await markFolder(context);
    await removeGatekeeperPolicies(context, plan);
    writeVaultSetup(context, textAt(outputs, "vaultSetup"));
    const hasRecords = await completeRecords(context, plan);
    const hasBaseBackups = await takeFirstBaseBackups(context, plan);
    const status = await progress
      .phase("reading the cluster", async () => {
        const { cluster, clients } = await context.administrator();
        const isRestoring = readJournal(context) !== undefined;
        const talos = { readBootState: context.readBootState, credentials: clients.talos };
        return statusThrough(cluster, { stack, settings, isDeployed: true, isRestoring }, talos);
      })
      .catch(messageOf);
    const snapshot = typeof status === "string" ? undefined : status.cluster;
    const resolving = await resolvingNames(settings, outputs, snapshot);
    if (snapshot) await requestCertificates(context, snapshot, resolving);
    const ofAllowances = snapshot
      ? [...(await releaseLeftRoom(context)), ...(await uncoveredClaimTasks(context))]
      : [];
    const screen = resultScreen({
      stack,
      settings,
      outputs,
      status,
      backup,
      isFirst,
      resolving,
      tasks: [...(tasks ?? []), ...ofAllowances],
      changed: plan.resources
        .filter(({ action }) => action !== "same")
        .map(({ after }) => valueAt(after?.inputs, "metadata", "namespace")),
      changesZones: plan.resources.some(
        ({ action, urn }) => action !== "same" && urn.includes(":GaleraDns"),
      ),
      needsVaultSetup: textAt(outputs, "vaultSetup") !== "" && !(await reachesVault(context)),
    });
    progress.say(isFirst ? `\n${screen}` : screen);
    const isDown = typeof status === "string" || hasFailedDeployment(status.report);
    return backup.hasFailed || !hasBaseBackups || !hasRecords || isDown
      ? exitCodes.failure
      : exitCodes.success;
  } catch (error) {
    if (backup.remote === undefined) progress.say(backup.tasks?.join("\n") ?? "");
    if (!interruption.aborted) throw error;
    throw new FixableError(
      "interrupted: the stack is deployed",
      `'hybrid up --stack ${stack}' does the rest`,
      { cause: error },
    );
  }
}
