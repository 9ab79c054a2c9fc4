import { searchSettings } from "../../../../platform/backups/components/claims/search";
import { exportsOf } from "../../../../config/model/storage/shares";
import { savedDirectoriesOf } from "../../../../platform/backups/model/shareBackups";
import { reportsOf, reportsPath } from "../../../../platform/backups/model/reports";
import { sharedStorageClass } from "../../../../config/sections/sharedStorage";
import { savedClaimName } from "../../../../config/model/storage/sharedVolume";
import { once } from "../../../base/once";
import { queue } from "../../../base/queue";
import { findNamed, qualifiedName, storageClassOf } from "../../../stack/cluster/objects";
import type { BackupContext, Holder, HolderSearch } from "../holder";
import { claimHolder } from "./claimHolder";
import { dumpHolder } from "./dumpHolder";
import { ClaimJobs } from "./jobs";
import { findClaims } from "./search";

/** The holders of one namespace take turns: a tenant's quota has room for one pod of a command. */
export function inTurns(holders: readonly Holder[]): readonly Holder[] {
  const queueOf = once((_owner: string) => queue());
  return holders.map((holder) => {
    const { owner, list, backUp, test } = holder;
    const inTurn = queueOf(owner);
    return {
      ...holder,
      list: (log) => inTurn(() => list(log)),
      backUp: (log) => inTurn(() => backUp(log)),
      ...(test && { test: (backup, log) => inTurn(() => test(backup, log)) }),
    };
  });
}

async function find(context: BackupContext): Promise<readonly Holder[]> {
  const { settings, cluster } = context;
  if (settings.backup === undefined) return [];
  const reports = await cluster.find(reportsPath);
  // The setting is not deployed yet.
  if (reports === undefined) return [];
  const [namespaces, claims] = await Promise.all([
    cluster.list("/api/v1/namespaces"),
    cluster.list("/api/v1/persistentvolumeclaims"),
  ]);
  const listed = { namespaces, claims, reports: reportsOf(reports) };
  // They replace volumes, and are restored like those.
  const exports = exportsOf(settings).map(savedClaimName);
  const ownDirectories = savedDirectoriesOf(settings)
    .map(savedClaimName)
    .filter((name) => !exports.includes(name));
  const holders = findClaims(listed, searchSettings(settings)).map((found) => {
    const namespace = findNamed(namespaces, found.namespace);
    const jobs = new ClaimJobs(context, found, namespace);
    if (found.kind === "database") return dumpHolder(jobs);
    const claim = claims.find(
      (candidate) => qualifiedName(candidate) === `${found.namespace}/${found.name}`,
    );
    const holder = { ...claimHolder(jobs), isOptedOut: !found.isBackedUp };
    // No pod mounts the claim of such a directory, so a restore stops the whole application.
    if (ownDirectories.includes(found.name))
      return { ...holder, users: { namespace: found.namespace } };
    return {
      ...holder,
      isExport: storageClassOf(claim) === sharedStorageClass,
    };
  });
  return inTurns(holders);
}

/** The claims of tenants, Flux, Helm, `custom/` and Harbor. The name of their owner is their namespace. */
export const foundClaims: HolderSearch = { what: "other claims", find };
