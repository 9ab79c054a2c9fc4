import type { RestoreJournal } from "../../backups/loss/journal";
import type { Hold } from "../../backups/loss/record";
import { nodesAt } from "../../deploy/nodes/attachments";
import { gpuRisksOf, risksOf } from "../../deploy/nodes/preparation";
import { compareAttachments, sitesWithDisks } from "../../health/doctor/attachments";
import { databaseRisks } from "../../stack/cluster/lostDatabases";
import { refuseRestore, type RestoreRun } from "./context";
import { diskHolds, holdText } from "./holds";
import { indispensableNodes, registeredNodes, type SilentNode } from "./silentNodes";
import { holdsOfSilent, Survivors } from "./survivors";

/** What the owner must know about the surviving nodes and disks before the question. */
export interface Outlook {
  /** Without the workers that may only lack a control plane. */
  readonly silent: readonly SilentNode[];
  /** The namespaces and stores that wait. */
  readonly held: readonly string[];
  /** About what waits, and about the risks of each reboot and cordon. */
  readonly paragraphs: readonly string[];
}

const namesIn = (holds: readonly Hold[]): readonly string[] => holds.flatMap(({ names }) => names);

/** The Talos API of a worker needs a control plane, so its silence says nothing yet. */
function uncertainText(holds: readonly Hold[]): string {
  if (holds.length === 0) return "";
  const names = [...new Set(namesIn(holds))].toSorted().join(", ");
  return [
    `${holds.map(({ node }) => node).join(", ")}: no response, which is usual for a worker without a control plane`,
    "  The restore goes on without a worker that stays silent. You can restart it later.",
    ...(names ? [`  At most these then wait for a later run: ${names}`] : []),
    "  If one will never return, answer no. Delete its server or VM, or add --lost for your own machine.",
  ].join("\n");
}

async function risksIn(
  { context }: Survivors,
  { recovery }: RestoreJournal,
  rebooted: readonly string[],
): Promise<readonly string[]> {
  const cordoned = [...(recovery.newDataDisks ?? [])];
  for (const site of sitesWithDisks(context.settings)) {
    const differences = await compareAttachments(context, context.cluster, site, recovery.volumes);
    if (differences.length > 0) cordoned.push(...(await nodesAt(context, site)));
  }
  if (cordoned.length + rebooted.length === 0) return [];
  return risksOf(context.settings, context.cluster, { cordoned, rebooted });
}

/** It only reads. @param isContinued a new cluster may exist already @throws Error if no application could start */
export async function outlookOf(
  run: RestoreRun,
  journal: RestoreJournal,
  isContinued: boolean,
): Promise<Outlook> {
  const forDisks = diskHolds(run, journal.recovery.undecidedDisks);
  const ofDisks = forDisks.map(holdText);
  const survivors = await Survivors.find(run, journal);
  if (survivors === undefined) return { silent: [], held: namesIn(forDisks), paragraphs: ofDisks };
  const { context, nodes } = survivors;
  const registered =
    isContinued || !journal.isNewCluster
      ? await registeredNodes(context).catch(() => undefined)
      : undefined;
  const hasCluster = registered !== undefined;
  const silent = await survivors.describe(hasCluster);
  const off = silent.filter(({ isOff }) => isOff);
  if (journal.isNewCluster) refuseRestore(indispensableNodes(run, off));

  const certain = hasCluster ? silent : off;
  const holds = await holdsOfSilent(context, journal.recovery, certain, hasCluster);
  const uncertain = (
    hasCluster ? [] : await holdsOfSilent(context, journal.recovery, silent, false)
  ).filter(({ node }) => holds.every((hold) => hold.node !== node));
  const ofNodes = [...holds.map(holdText), uncertainText(uncertain)];
  const staying = [...(registered ?? []), ...off.map(({ node }) => node.name)];
  const rebooted = nodes
    .filter(({ name, role }) => role === "worker" && !staying.includes(name))
    .map(({ name }) => name);
  const risks = hasCluster
    ? [...(await risksIn(survivors, journal, rebooted)), ...(await databaseRisks(context))]
    : gpuRisksOf(run.settings, rebooted);
  return {
    silent: certain,
    held: namesIn([...forDisks, ...holds]),
    paragraphs: [...ofDisks, ...ofNodes, risks.join("\n")].filter(Boolean),
  };
}
