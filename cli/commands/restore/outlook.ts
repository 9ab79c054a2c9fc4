import type { RestoreJournal } from "../../backups/loss/journal";
import type { Hold } from "../../backups/loss/record";
import { nodesAt } from "../../deploy/nodes/attachments";
import { gpuRisksOf, risksOf } from "../../deploy/nodes/preparation";
import { compareAttachments, sitesWithDisks } from "../../health/doctor/attachments";
import { refuseRestore, type RestoreRun } from "./context";
import { diskHolds, holdText } from "./holds";
import { indispensableNodes, registeredNodes, type SilentNode } from "./silentNodes";
import { holdsOfSilent, Survivors } from "./survivors";

/** What the owner must know about the surviving nodes and disks before the question. */
export interface Outlook {
  readonly silent: readonly SilentNode[];
  /** The namespaces and stores that wait. */
  readonly held: readonly string[];
  /** About what waits, and about the risks of each reboot and cordon. */
  readonly paragraphs: readonly string[];
}

const mayOnlyLackControlPlane =
  "A worker without a control plane can be silent. This applies only if it stays so:";

const namesIn = (holds: readonly Hold[]): readonly string[] => holds.flatMap(({ names }) => names);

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

  const holds = await holdsOfSilent(context, journal.recovery, silent, hasCluster);
  const ofNodes = holds.map((hold) => {
    const isCertain = hasCluster || off.some(({ node }) => node.name === hold.node);
    return isCertain ? holdText(hold) : `${mayOnlyLackControlPlane}\n${holdText(hold)}`;
  });
  const staying = [...(registered ?? []), ...off.map(({ node }) => node.name)];
  const rebooted = nodes
    .filter(({ name, role }) => role === "worker" && !staying.includes(name))
    .map(({ name }) => name);
  const risks = hasCluster
    ? await risksIn(survivors, journal, rebooted)
    : gpuRisksOf(run.settings, rebooted);
  return {
    silent,
    held: namesIn([...forDisks, ...holds]),
    paragraphs: [...ofDisks, ...ofNodes, risks.join("\n")].filter(Boolean),
  };
}
