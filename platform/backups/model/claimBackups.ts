import { namespaceOwners } from "../../../config/model/cluster/installedParts";
import type { Settings } from "../../../config/sections/settings";
import { tenantLabel } from "../../../config/names/tenantLabel";

/* Names for the backups of claims that the program does not know. A job finds them in the cluster. */

/**
 * A label or an annotation. `false` leaves a claim out, or all claims of a namespace. `true` on a claim overrides its
 * namespace and the defaults. `application` marks the claims that the CronJob of an application backs up.
 */
export const backupMark = "hybrid.cluster/backup";

/** A label of a claim. With `true`, its backup is complete although a busy SQLite database has got no copy. */
export const liveDatabasesMark = "hybrid.cluster/accept-live-databases";

/**
 * On the claim of a share on a machine: the directory that is backed up, or `.`. It is no part of the volume's path,
 * because the kubelet would follow a link that an application puts there.
 */
export const savedDirectoryMark = "hybrid.cluster/directory";

/** The label by which CloudNativePG marks the claims and pods of a cluster. */
export const databaseLabel = "cnpg.io/cluster";

/** For the cache of restic and its uploads. */
export const scratchGiB = 2;

/** The platform has no claims in these, and an owner can. */
const openNamespaces = ["default", "kube-system", "flux-system"];

export const tenantNamespacesOf = (settings: Settings): readonly string[] =>
  (settings.features ?? []).flatMap(({ plan }) =>
    Object.entries(plan.namespaceLabels ?? {}).flatMap(([name, labels]) =>
      tenantLabel in labels ? [name] : [],
    ),
  );

/** The namespaces whose claims have another backup, or hold caches, models, metrics and logs. */
export function skippedNamespaces(settings: Settings): readonly string[] {
  const ofTenants = tenantNamespacesOf(settings);
  return [...namespaceOwners(settings).keys()]
    .filter((name) => !openNamespaces.includes(name) && !ofTenants.includes(name))
    .sort();
}
