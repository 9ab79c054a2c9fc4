import { backupMark, databaseLabel, skippedNamespaces } from "../../../config/backups/claims";
import { backupSites } from "../../../config/backups/server";
import { placementOf } from "../../../config/planning/placement";
import { sharedStorageClass } from "../../../config/sharedStorageSchema";
import { tenantBackupClass, tenantLabel } from "../../../config/tenantLabel";
import type { Settings, Site } from "../../../config/schema";
import { claimClientLabel, claimClientName, claimPod, databasePod, nobody } from "./pods";

/* Programs of jq that decide what is backed up, and by which pod. `cli/backups/data/claims/search.ts` selects the same. */

/** The drivers whose volumes belong to a site. */
export const provisionerSites: Readonly<Record<string, Site>> = {
  "csi.hetzner.cloud": "vps",
  "csi.proxmox.sinextra.dev": "home",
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
export const searchProgram = `
def mark: (.metadata.annotations["${backupMark}"] // .metadata.labels["${backupMark}"] // "") | ascii_downcase;
def isLive: .spec.nodeName != null and (.status.phase | IN("Succeeded", "Failed") | not);
def bytes: capture("^(?<n>[0-9.]+)(?<unit>.?)") | (.n | tonumber) * pow(1000; {k: 1, K: 1, M: 2, G: 3, T: 4}[.unit] // 0);
def writers($claim):
  . as $pod
  | (.spec.volumes[]? | select(.persistentVolumeClaim.claimName == $claim).name) as $volume
  | (.spec.containers[], .spec.initContainers[]?) as $container
  | ($container.volumeMounts[]? | select(.name == $volume)) as $mount
  | (($pod.spec.securityContext // {}) + ($container.securityContext // {})) as $spec
  | ([$pod.status | (.containerStatuses[]?, .initContainerStatuses[]?) | select(.name == $container.name)][0].user.linux) as $actual
  | {user: ($actual.uid // $spec.runAsUser), group: ($actual.gid // $spec.runAsGroup // 0), fsGroup: $spec.fsGroup,
     groups: ([$actual.supplementalGroups[]?, $spec.supplementalGroups[]?, $spec.fsGroup | numbers] | unique),
     rank: [$mount.readOnly == true, ($pod | isLive | not)]}
  | select(.user != null);
(env.SEARCH | fromjson) as $settings
| ($namespaces[0].items | map({key: .metadata.name, value: .}) | from_entries) as $byName
| [$claims[0].items[]
  | . as $claim | .metadata.namespace as $namespace | .metadata.name as $name | $byName[$namespace] as $space
  | select(.status.phase == "Bound" and .metadata.deletionTimestamp == null and $space.metadata.deletionTimestamp == null)
  | select(mark == "true" or (mark | IN("false", "application") | not) and ($space | mark) != "false"
      and ($namespace | IN($settings.skipped[]) | not) and .spec.storageClassName != "${sharedStorageClass}"
      and (any(.metadata.ownerReferences[]?; .kind == "Pod") | not))
  | [$pods[0].items[] | select(.metadata.namespace == $namespace and .metadata.labels["${clientLabel}"] == null)] as $neighbours
  | [$neighbours[] | select(any(.spec.volumes[]?; .persistentVolumeClaim.claimName == $name))] as $users
  | .metadata.labels["${databaseLabel}"] as $cluster
  | {namespace: $namespace, claim: (.metadata | {name, uid}), isTenant: ($space.metadata.labels["${tenantLabel}"] != null),
     site: (${JSON.stringify(provisionerSites)}[.metadata.annotations["${provisionerAnnotation}"] // ""]
       // $settings.nodeSites[.metadata.annotations["${nodeAnnotation}"] // ""] // $settings.defaultSite),
     size: (.status.capacity.storage // .spec.resources.requests.storage), class: .spec.storageClassName, mode: .spec.accessModes[0]}
  + if $cluster != null then
      ([$neighbours[] | select(isLive and .metadata.labels["${databaseLabel}"] == $cluster)
        | .spec.containers[] | select(.name == "postgres").image][0]) as $image
      | {kind: "database", name: $cluster, image: $image,
         problem: (if $image == null then "no instance runs. Fix: kubectl -n \\($namespace) describe clusters.postgresql.cnpg.io \\($cluster)" else null end)}
    else
      ([$users[] | select(isLive)][0]) as $live
      | ([$users[] | writers($name)] | min_by(.rank)) as $writer
      | (.spec.accessModes | any(endswith("Many"))) as $isShared
      | ($space.metadata.labels["pod-security.kubernetes.io/enforce"] != "restricted" and (($isShared | not) or $writer.user == 0)) as $isRoot
      | {kind: "volumes", name: $name, node: $live.spec.nodeName, tolerations: ($live // $users[0]).spec.tolerations, fsGroup: $writer.fsGroup}
      + (if $isRoot then {user: 0, group: 0} elif ($writer.user // 0) != 0 then $writer | {user, group, groups} else {} end)
      + {problem: (
          if .spec.volumeMode == "Block" then "a block device has no files. Fix: label the claim ${backupMark}=false"
          elif $live != null and .spec.accessModes == ["ReadWriteOncePod"] then "no second pod can mount it. Fix: use a claim with ReadWriteOnce, or label it ${backupMark}=false"
          else null end)}
    end
  | .key = "\\(.kind).\\(.namespace).\\(.name)"[:253]]
| unique_by(.key) | sort_by(.size | bytes)`;

const placeholders = { namespace: "@namespace@", name: "@name@", image: "@image@" } as const;

/** The value of the variable `PODS`. */
export function podTemplates(site: Site) {
  const item = { ...placeholders, site };
  return {
    root: claimPod(item, { isRoot: true }),
    user: claimPod(item, { isRoot: false }),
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
    | {size, class, mode, user, group, fsGroup, groups: (.groups // [] | map(tostring) | join(":"))}
    | to_entries | map(select((.value // "") != "") | "\\(.key)=\\(.value)") | join(","))}]
| if $item.isTenant then .spec.priorityClassName = "${tenantBackupClass}" else . end
| if $item.kind == "database" then .
  elif $item.user == null then .spec.containers[0].env += [{name: "FINDS_USER", value: "true"}]
  else .spec.securityContext += {runAsUser: $item.user, runAsGroup: ($item.group // ${nobody}), supplementalGroups: ($item.groups // [])} end
| .spec.tolerations = ($item.tolerations // [])
| if $item.node == null then . else .spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms =
    [{matchFields: [{key: "metadata.name", operator: "In", values: [$item.node]}]}] end`;
