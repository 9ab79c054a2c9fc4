import type { PersistentVolumeClaim, Pod } from "../../../base/kubernetes/kinds/builtIn";
import { readJournal, type RestoreJournal } from "../../backups/loss/journal";
import type { Loss } from "../../backups/loss/loss";
import { RestoreRecord, steps } from "../../backups/loss/record";
import { bucketContextOf } from "../../backups/recovery/context";
import { formerStorage, liveStorage } from "../../backups/recovery/storage";
import { nameOf, qualifiedName } from "../../stack/cluster/objects";
import { nodesOf, type RestoreRun, timeLimitOf } from "./context";
import { disksAfter } from "./data/secondLoss";
import { withUndecided } from "./diskChoice";
import { type DiskFates, disksOfLiveCluster, disksOfNewCluster } from "./disks";
import { askVendors } from "./vendors";
import { type Evidence, lostNodesOf, type Verdict } from "./verdict";

/* Reads the claims of a cluster, and compares them with the disks of the vendors. */

export interface DiskSurvey
  extends DiskFates, Pick<Loss, "storage">, Pick<RestoreJournal, "follows"> {
  /** Of a restore that has not ended. */
  readonly unfinished?: RestoreRecord | undefined;
  /** The names of the PersistentVolumes of a cluster that runs. */
  readonly liveVolumes: readonly string[];
  /** Those of a cluster that runs, and that have not started. */
  readonly pods?: readonly Pod[];
}

export async function surveyNewCluster(
  run: RestoreRun,
  { resources, views }: Evidence,
): Promise<DiskSurvey> {
  const earlier = readJournal(run)?.recovery;
  const former = await formerStorage(bucketContextOf(run, resources), resources, timeLimitOf(run));
  const storage = withUndecided(former, earlier?.undecidedDisks ?? [], true);
  const fatesOf = (claims: readonly PersistentVolumeClaim[]): DiskFates =>
    disksOfNewCluster(claims, views, run.settings, earlier?.volumes);
  return { storage, liveVolumes: [], ...disksAfter(earlier, storage.claims, fatesOf) };
}

/** @param silent the nodes that do not respond. Their volumes stay as they are */
export async function surveyLiveCluster(
  run: RestoreRun,
  { resources }: Evidence,
  verdict: Verdict,
  silent: readonly string[],
): Promise<DiskSurvey> {
  const { cluster } = await nodesOf(run);
  const record = await RestoreRecord.read(cluster);
  const unfinished = record?.has(steps.end) ? undefined : record;
  const undecided = unfinished?.recovery.undecidedDisks ?? [];
  const storage = withUndecided(await liveStorage(cluster), undecided, false);
  const volumes = await cluster.list("/api/v1/persistentvolumes");
  // After the claims: the disk of a new claim would be missing in an earlier list.
  const views = await askVendors(run, resources);
  const machines = (views.machines ?? []).filter(({ node }) => !silent.includes(node.name));
  const disks = disksOfLiveCluster(
    storage.claims,
    volumes,
    { ...views, machines },
    run.settings,
    lostNodesOf(verdict),
    undecided.map(({ claim }) => qualifiedName(claim)),
  );
  const liveVolumes = volumes.map(nameOf);
  const pods = await cluster.list("/api/v1/pods", { fieldSelector: "status.phase=Pending" });
  return { storage, ...disks, liveVolumes, pods, follows: record?.recovery.id, unfinished };
}
