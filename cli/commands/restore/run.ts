import path from "node:path";
import { formatProblem } from "../../../config/problems/configError";
import { messageOf } from "../../../base/messageOf";
import { stackNames } from "../../../base/pulumi/stackNames";
import { enforcesInReserved } from "../../../platform/plans/deployedAdmission";
import { isInCode, stackCreation } from "../../../config/problems/wording";
import { readJournal, type RestoreJournal, writeJournal } from "../../backups/loss/journal";
import { RestoreRecord, steps } from "../../backups/loss/record";
import { requireCurrentImports } from "../../backups/state/requiredEdits";
import { exitCodes, UsageError } from "../../base/command/exitCodes";
import { locateProject } from "../../deploy/interview/project";
import { renewProxmoxTrust } from "../../deploy/interview/proxmoxTrust";
import { printStatus } from "../../health/status/printStatus";
import { writeCredentials } from "../../stack/cluster/credentials";
import { extended } from "../../stack/context";
import { labStack } from "../../stack/selectStack";
import { wantedOf } from "../../stack/wantedSettings";
import { stopForProgram } from "../../stack/project/writeSettings";
import {
  invocationAt,
  nodesOf,
  openStack,
  refuseRestore,
  type RestoreInvocation,
  type RestoreRun,
  requestedTime,
  usePassphrase,
} from "./context";
import { bucketContextOf } from "../../backups/recovery/context";
import { recoveryText } from "../../backups/recovery/text";
import { decide } from "./decisions";
import { carryOut } from "./execute";
import { askAboutExport, refuseIdleExport } from "./lostExport";
import { proposeMove } from "./move/move";
import { outlookOf } from "./outlook";
import { continueInProject, ensureProject } from "./project";
import { proposalText } from "./proposal";
import { checkSkipped } from "./skipped";
import { applyEdits } from "./stackEdits";
import { ensureState } from "./state";
import { type NoLoss, surveyLoss } from "./survey";
import { unmetNeeds } from "./unmetNeeds";
import { unfitClaims } from "./unfitClaims";

function refuseIdleOptions({ options }: RestoreInvocation): void {
  const { lost, into, proxmox, proxmoxInsecure, proxmoxTokenFile, hcloudTokenFile } = options;
  if (into !== undefined && lost.length > 0) {
    throw new UsageError(
      "--lost: has no effect with --into, which only reads the backups",
      "remove it",
    );
  }
  const given = [
    ["--proxmox", proxmox, "home"],
    ["--proxmox-insecure", proxmoxInsecure || undefined, "home"],
    ["--proxmox-token-file", proxmoxTokenFile, "home"],
    ["--hcloud-token-file", hcloudTokenFile, "vps"],
  ] as const;
  for (const [flag, value, site] of given) {
    if (value === undefined || lost.includes(site)) continue;
    throw new UsageError(
      `${flag}: has no effect without --lost ${site}`,
      "add that. For a site that still exists, edit the stack file",
    );
  }
}

/** Changes into the project. Paths still lead to the files that the owner meant. */
function inProject(typed: RestoreInvocation): RestoreInvocation {
  const directory = locateProject(typed.directory);
  const located = (file: string): string =>
    file === "-" || directory === typed.directory ? file : path.resolve(typed.directory, file);
  const { proxmoxTokenFile, hcloudTokenFile } = typed.options;
  const options = {
    ...typed.options,
    proxmoxTokenFile: proxmoxTokenFile && located(proxmoxTokenFile),
    hcloudTokenFile: hcloudTokenFile && located(hcloudTokenFile),
  };
  process.chdir(directory);
  return extended(typed.open({ directory }), { args: typed.args.map(located), options });
}

async function reportNoLoss(context: RestoreRun, { doubts }: NoLoss): Promise<number> {
  const { directory, stack, progress, terminal } = context;
  await writeCredentials(context);
  const { cluster } = await context.administrator();
  progress.say("");
  const code = await printStatus({ cluster, terminal }, wantedOf(directory, stack), false).catch(
    (error: unknown) => {
      progress.say(messageOf(error));
      return exitCodes.failure;
    },
  );
  const verdict = doubts.length === 0 ? "No machine and no disk is lost" : "No loss is confirmed";
  progress.say(
    [
      `\n${verdict}, so the cluster was not changed. The project has its state, kubeconfig and talosconfig.`,
      ...doubts,
    ].join("\n"),
  );
  return doubts.length === 0 ? code : exitCodes.incomplete;
}

/** The choice of a disk changes the plan. A new plan builds on the record, so that must exist. */
async function awaitsDisks(
  target: RestoreInvocation,
  { recovery: { id, undecidedDisks = [] } }: RestoreJournal,
): Promise<boolean> {
  if (undecidedDisks.length === 0) return false;
  const record = await nodesOf(await openStack(target))
    .then(({ cluster }) => RestoreRecord.read(cluster))
    .catch(() => undefined);
  return record?.recovery.id === id && record.has(steps.flux);
}

export async function run(typed: RestoreInvocation): Promise<number> {
  refuseIdleOptions(typed);
  requestedTime(typed);
  const located = inProject(typed);
  const { stack, hasNewPackages } = await ensureProject(located);
  if (hasNewPackages) return continueInProject(typed, stack);
  const { directory, options, terminal } = located;
  const { into } = options;
  if ([stack, into].includes(labStack)) {
    throw new UsageError(`${labStack}: has no backups`, "'hybrid lab down', then 'hybrid lab'");
  }
  if (into === stack)
    throw new UsageError(
      `--into: expected another stack than the old one, got "${into}"`,
      "name the old one with --stack",
    );
  requireCurrentImports(directory);
  await located.prepare({
    tools: ["pulumi", "gateway-api", "talosctl", "kubectl", "helm", "rclone"],
    plugins: true,
  });
  const source = invocationAt(located, { stack });
  const target = invocationAt(located, { stack: into ?? stack });
  await ensureState(source);
  if (into !== undefined && !stackNames(directory).includes(into)) {
    throw new UsageError(
      `--into: Pulumi.${into}.yaml does not exist`,
      `'${stackCreation(into)}', then ${isInCode() ? "give the program the settings of that stack" : "copy your applications and features into it"}`,
    );
  }

  const journal = readJournal(target);
  // The plan for a lost home asks for the new host, and for its certificate.
  if (!options.lost.includes("home") || (journal !== undefined && !options.planAgain)) {
    await usePassphrase(target);
    await renewProxmoxTrust(target);
  }
  if (journal !== undefined && !options.planAgain && !(await awaitsDisks(target, journal))) {
    checkSkipped(journal.recovery, options.skip);
    refuseIdleExport(located, journal);
    const continued = await openStack(target);
    const { resources } = (await continued.state.decrypted()).deployment;
    const decided = await decide(bucketContextOf(continued, resources), continued, journal, true);
    terminal.print(
      `An earlier restore has not ended. This command continues its plan${options.at ? ", whatever --at says" : ""}.\nFinished parts are not written again. After a further loss, add --plan-again.\n\n${recoveryText(decided.recovery)}\n`,
    );
    for (const paragraph of (await outlookOf(continued, decided, true)).paragraphs)
      terminal.print(`${paragraph}\n`);
    for (const warning of unmetNeeds(continued, journal.recovery)) terminal.print(warning);
    refuseRestore(unfitClaims(continued.settings, journal.recovery.volumes));
    await terminal.requireConsent(
      `Continue the restore of the stack ${target.stack}?`,
      continued.consent,
    );
    writeJournal(target, decided);
    return carryOut(continued, decided, true);
  }
  const opened = await openStack(source);
  if (opened.settings.appBackups !== undefined) await opened.prepare({ tools: ["restic"] });
  const found = await (into === undefined ? surveyLoss(opened) : proposeMove(opened, into));
  if ("doubts" in found) {
    refuseIdleExport(opened);
    return reportNoLoss(opened, found);
  }
  const planned = await openStack(target);
  stopForProgram(planned, found.edits.changes);
  refuseRestore(unfitClaims(planned.settings, found.journal.recovery.volumes));
  let proposed = await askAboutExport(planned, found.journal);
  refuseIdleExport(planned, proposed);
  const outlook = await outlookOf(planned, proposed, false);
  const notes = [
    ...found.notes,
    ...checkSkipped(proposed.recovery, options.skip, outlook.held),
    ...new Set([
      ...planned.findings.map(({ problem }) => `warning: ${formatProblem(problem, target.stack)}`),
      ...unmetNeeds(planned, proposed.recovery),
    ]),
  ];
  proposed = await decide(
    bucketContextOf(opened, found.resources),
    planned,
    proposed,
    proposed.recovery.id === proposed.follows,
  );
  planned.progress.say(proposalText(planned, { ...found, journal: proposed, notes }, outlook));
  await terminal.requireConsent(
    `Restore ${into === undefined ? "" : `${stack} into `}the stack ${target.stack}?`,
    planned.consent,
  );
  await applyEdits(planned, found.edits);
  const wasEnforcing =
    journal?.enforcesInReserved === true || enforcesInReserved(opened.state.resourcesNow());
  const next = { ...journal, ...proposed, ...(wasEnforcing && { enforcesInReserved: true }) };
  writeJournal(target, next);
  return carryOut(await openStack(target), next, journal !== undefined);
}
