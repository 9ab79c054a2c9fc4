import {
  backupMark,
  databaseLabel,
  liveDatabasesMark,
  savedDirectoryMark,
  skippedNamespaces,
} from "../../model/claimBackups";
import { backupSites } from "../../model/server";
import { scriptFile } from "../../../../base/kubernetes/scriptFile";
import { placementOf } from "../../../../config/model/nodes/placement";
import { skipAnnotation } from "../../model/skipPatterns";
import { csiDrivers } from "../../../../config/model/storage/volumeClasses";
import { sharedStorageClass } from "../../../../config/sections/sharedStorage";
import { tenantBackupClass, tenantLabel } from "../../../../config/names/tenantLabel";
import type { Settings, Site } from "../../../../config/sections/settings";
import {
  claimClientLabel,
  claimClientName,
  claimBackupPod,
  copyRoom,
  databasePod,
  nobody,
} from "./pods";

/* Programs of jq that decide what is backed up, and by which pod. `cli/backups/data/claims/search.ts` selects the same. */

/** The drivers whose volumes belong to a site. */
export const provisionerSites: Readonly<Record<string, Site>> = {
  [csiDrivers.vps]: "vps",
  [csiDrivers.home]: "home",
};

export const provisionerAnnotation = "volume.kubernetes.io/storage-provisioner";

/** The scheduler notes the node of a claim's first pod. A volume of `local-path` stays there. */
export const nodeAnnotation = "volume.kubernetes.io/selected-node";

export interface SearchSettings {
  /** Namespaces in which only a claim with the mark `true` is backed up. */
  readonly skipped: readonly string[];
  /** By the name of the node, for the volumes of other drivers. */
  readonly nodeSites: Readonly<Record<string, Site>>;
  /** For a volume that belongs to no driver or node of a site. */
  readonly defaultSite: Site;
}

export const searchSettings = (settings: Settings): SearchSettings => ({
  skipped: skippedNamespaces(settings),
  nodeSites: Object.fromEntries(
    settings.nodes
      .filter(({ site }) => backupSites(settings).includes(site))
      .map(({ name, site }) => [name, site]),
  ),
  defaultSite: placementOf(settings).bulkSite,
});

const [clientLabel = ""] = Object.keys(claimClientLabel);

/**
 * Reads the lists `$namespaces`, `$claims` and `$pods`, and `SearchSettings` in the variable `SEARCH`. Prints a list
 * of items, the smallest first. Where Pod Security allows it, root reads the files; elsewhere their writer does. An
 * NFS server may not trust root.
 */
export const searchProgram: string = scriptFile(__dirname, "search.jq", {
  BACKUP_MARK: backupMark,
  DIRECTORY_MARK: savedDirectoryMark,
  LIVE_MARK: liveDatabasesMark,
  SKIP_ANNOTATION: skipAnnotation,
  SHARED_STORAGE_CLASS: sharedStorageClass,
  CLIENT_LABEL: clientLabel,
  DATABASE_LABEL: databaseLabel,
  TENANT_LABEL: tenantLabel,
  PROVISIONER_ANNOTATION: provisionerAnnotation,
  NODE_ANNOTATION: nodeAnnotation,
  PROVISIONER_SITES: JSON.stringify(provisionerSites),
}).trimEnd();

const placeholders = { namespace: "@namespace@", name: "@name@", image: "@image@" } as const;

/** The value of the variable `PODS`. */
export function podTemplates(site: Site) {
  const item = { ...placeholders, site };
  return {
    root: claimBackupPod(item, true),
    user: claimBackupPod(item, false),
    database: databasePod(item, placeholders.image),
  };
}

/**
 * Turns an item into its pod. The tags of the snapshot state how to create the claim again. A pod without a
 * controller would block a drain.
 */
export const podProgram = `
. as $item
| (env.PODS | fromjson)[if .kind == "database" then "database" elif .user == 0 then "root" else "user" end]
| walk(if type == "string" then reduce (${Object.keys(placeholders)
  .map((key) => `"${key}"`)
  .join(", ")}) as $key (.; split("@\\($key)@") | join($item[$key] // "")) else . end)
| . + {apiVersion: "v1", kind: "Pod"}
| .metadata.generateName = "${claimClientName}-"
| .metadata.ownerReferences = [$item.claim + {apiVersion: "v1", kind: "PersistentVolumeClaim", controller: true}]
| .spec.containers[0].env += [{name: "TAGS", value: ($item
    | {uid: .claim.uid, size, class, mode, user, group, fsGroup, groups: (.groups // [] | map(tostring) | join(":"))}
    | to_entries | map(select((.value // "") != "") | "\\(.key)=\\(.value)") | join(","))}]
| if $item.skips then (.spec.initContainers[0], .spec.containers[0]).env += [{name: "SKIPS", value: $item.skips}] else . end
| if $item.acceptsLive then .spec.containers[0].env += [{name: "ACCEPTS_LIVE", value: "true"}] else . end
| if $item.needsAll then .spec.containers[0].env += [{name: "NEEDS_ALL", value: "true"}] else . end
| if $item.isTenant then .spec.priorityClassName = "${tenantBackupClass}" else . end
| if $item.kind == "database" or ($item.user == null and $item.needsAll != null) then .
  elif $item.user == null then .spec.containers[0].env += [{name: "FINDS_USER", value: "true"}]
  else .spec.securityContext += {runAsUser: $item.user, runAsGroup: ($item.group // ${nobody}), supplementalGroups: ($item.groups // [])} end
| if $item.isTenant and $item.kind != "database" then .spec.initContainers[0] += ${JSON.stringify(copyRoom("tenant"))} else . end
| if $item.directory then (.spec.initContainers[0], .spec.containers[0]).volumeMounts[1].subPath = $item.directory else . end
| .spec.tolerations = ($item.tolerations // [])
| if $item.node == null then . else .spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms =
    [{matchFields: [{key: "metadata.name", operator: "In", values: [$item.node]}]}] end`;
