import { storagePaths } from "../../../../platform/backups/model/objects";
import type { PersistentVolumeClaim } from "../../../../base/kubernetes/kinds/builtIn";
import { claimOfVolume, type DataContext } from "../../../backups/loss/loss";
import {
  claimsStep,
  dataStep,
  type LostPart,
  partStep,
  type RestoreRecord,
  steps,
} from "../../../backups/loss/record";
import { deletePods, wakeControllers } from "../../../backups/recovery/hold";
import { offerDisk } from "../../../backups/recovery/offeredDisks";
import { enforce } from "../../../backups/recovery/policy";
import { partTitle } from "../../../backups/recovery/text";
import { NotYet } from "../../../base/wait";
import {
  claimNamesOf,
  nameOf,
  namespaceOf,
  qualifiedName,
  uidOf,
  volumeNameOf,
} from "../../../stack/cluster/objects";

/* Compares the claims of the cluster with the plan. The Job that writes a backup compares the files. */

const bindingSeconds = 60;

/** The UIDs of the claims to which a part is written. A claim never changes its volume. */
export async function claimIds(
  { cluster }: DataContext,
  namespace: string,
  part: LostPart,
  all?: ClaimsByName,
): Promise<string> {
  const names = part.kind === "claim" && !part.isShared ? [part.name] : (part.claims ?? []);
  const path = `/api/v1/namespaces/${namespace}/persistentvolumeclaims`;
  const claims = await Promise.all(
    names.map(async (name) => all?.get(`${namespace}/${name}`) ?? cluster.find(`${path}/${name}`)),
  );
  return claims.map((claim) => uidOf(claim ?? {})).join();
}

type ClaimsByName = ReadonlyMap<string, PersistentVolumeClaim>;

async function listClaims({ cluster }: DataContext): Promise<ClaimsByName> {
  const claims: readonly PersistentVolumeClaim[] = await cluster.list(storagePaths.claims);
  return new Map(claims.map((claim) => [qualifiedName(claim), claim]));
}

/** All claims, once Kubernetes has had the time to bind those of the surviving disks. */
function settledClaims(
  context: DataContext,
  { recovery, differing }: RestoreRecord,
): Promise<ClaimsByName> {
  if (recovery.volumes.length === 0) return listClaims(context);
  const { wait } = context;
  const limit = wait.clock.milliseconds() + bindingSeconds * 1_000;
  const look = async (): Promise<ClaimsByName | NotYet> => {
    const claims = await listClaims(context);
    const isBinding = (id: string): boolean => {
      const claim = claims.get(id);
      return claim !== undefined && volumeNameOf(claim) === "" && !differing.includes(id);
    };
    const pending = recovery.volumes.map(claimOfVolume).find(isBinding);
    const waits = pending !== undefined && wait.clock.milliseconds() < limit;
    return waits ? new NotYet(pending) : claims;
  };
  return wait.until(look, { what: "the claims of the surviving disks", seconds: 300 });
}

export interface Comparison {
  readonly differences: readonly { readonly name: string; readonly cause: string }[];
  /** About the disks that have no claim. */
  readonly notes: readonly string[];
}

/** Holds back the pods and the backups of each claim that differs. @param skipped the namespaces that may keep another disk */
export async function compareClaims(
  context: DataContext,
  record: RestoreRecord,
  skipped: readonly string[],
): Promise<Comparison> {
  const [before, notes] = [record.differing, new Array<string>()];
  const differences: { name: string; cause: string; claims: readonly string[] }[] = [];
  const differing: string[] = [];
  const all = await settledClaims(context, record);
  for (const volume of record.recovery.volumes) {
    const id = claimOfVolume(volume);
    const claim = all.get(id);
    const step = `other-disk.${nameOf(volume)}`;
    if (claim === undefined) {
      await offerDisk(context, volume);
      notes.push(
        `${id}: has no claim yet, so its surviving volume ${nameOf(volume)} is only reserved for it`,
      );
    } else if (volumeNameOf(claim) !== nameOf(volume) && !record.has(step)) {
      const name = namespaceOf(claim);
      const found = `${id}: expected its surviving volume ${nameOf(volume)}, got ${volumeNameOf(claim) || "none"}`;
      if (skipped.includes(name)) await record.finish(step, [`${found}, and was skipped`]);
      else {
        const cause = `${found}. Fix: delete only the claim, which the next run creates again: kubectl -n ${name} delete pvc ${nameOf(claim)}`;
        differences.push({ name, cause, claims: [nameOf(claim)] });
        differing.push(id);
      }
    }
  }
  for (const { name, parts } of record.recovery.waiting) {
    for (const part of parts) {
      const written = record.textOf(claimsStep(name, part));
      if (!written || written === (await claimIds(context, name, part, all))) continue;
      // The list can be older than the record.
      if (written === (await claimIds(context, name, part))) continue;
      await record.reopen(claimsStep(name, part), partStep(name, part), dataStep(name));
      const cause = `${partTitle(part)} of ${name}: a claim was replaced after its backup was written. Fix: the next run writes the backup again, unless the volume has other files`;
      differences.push({ name, cause, claims: part.claims ?? [part.name ?? ""] });
    }
  }
  if (before.length + differences.length === 0) return { differences, notes };
  await record.finish(steps.differing, differing);
  await enforce(context, record);
  for (const { name, claims } of differences)
    await deletePods(context, name, (pod) =>
      claimNamesOf(pod).some((mounted) => claims.includes(mounted)),
    );
  for (const id of before.filter((former) => !differing.includes(former)))
    await wakeControllers(context, id.replace(/\/.*/, ""));
  return { differences, notes };
}
