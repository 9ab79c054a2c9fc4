# Lists what is backed up. `searchProgram` of search.ts describes it, and has the values.


def mark: (.metadata.annotations["__BACKUP_MARK__"] // .metadata.labels["__BACKUP_MARK__"] // "") | ascii_downcase;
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
      and ($namespace | IN($settings.skipped[]) | not) and .spec.storageClassName != "__SHARED_STORAGE_CLASS__"
      and (any(.metadata.ownerReferences[]?; .kind == "Pod") | not))
  | [$pods[0].items[] | select(.metadata.namespace == $namespace and .metadata.labels["__CLIENT_LABEL__"] == null)] as $neighbours
  | [$neighbours[] | select(any(.spec.volumes[]?; .persistentVolumeClaim.claimName == $name))] as $users
  | .metadata.labels["__DATABASE_LABEL__"] as $cluster
  | {namespace: $namespace, claim: (.metadata | {name, uid}), isTenant: ($space.metadata.labels["__TENANT_LABEL__"] != null),
     site: (__PROVISIONER_SITES__[.metadata.annotations["__PROVISIONER_ANNOTATION__"] // ""]
       // $settings.nodeSites[.metadata.annotations["__NODE_ANNOTATION__"] // ""] // $settings.defaultSite),
     size: (.status.capacity.storage // .spec.resources.requests.storage), class: .spec.storageClassName, mode: .spec.accessModes[0]}
  + if $cluster != null then
      ([$neighbours[] | select(isLive and .metadata.labels["__DATABASE_LABEL__"] == $cluster)
        | .spec.containers[] | select(.name == "postgres").image][0]) as $image
      | {kind: "database", name: $cluster, image: $image,
         problem: (if $image == null then "no instance runs. Fix: kubectl -n \($namespace) describe clusters.postgresql.cnpg.io \($cluster)" else null end)}
    else
      ([$users[] | select(isLive)][0]) as $live
      | ([$users[] | writers($name)] | min_by(.rank)) as $writer
      | .metadata.annotations["__DIRECTORY_MARK__"] as $directory
      | ($directory == null and (.spec.accessModes | any(endswith("Many")))) as $isShared
      | ($space.metadata.labels["pod-security.kubernetes.io/enforce"] != "restricted" and (($isShared | not) or $writer.user == 0)) as $isRoot
      | {kind: "volumes", name: $name, node: $live.spec.nodeName, tolerations: ($live // $users[0]).spec.tolerations, fsGroup: $writer.fsGroup}
      + (if ($directory // ".") == "." then {} else {$directory} end)
      + (.metadata.annotations["__SKIP_ANNOTATION__"] | if . then {skips: .} else {} end)
      + (if .metadata.labels["__LIVE_MARK__"] == "true" then {acceptsLive: true} else {} end)
      + (if $isRoot then {user: 0, group: 0} elif ($writer.user // 0) != 0 then $writer | {user, group, groups} else {} end)
      + {problem: (
          if .spec.volumeMode == "Block" then "a block device has no files. Fix: label the claim __BACKUP_MARK__=false"
          elif $live != null and .spec.accessModes == ["ReadWriteOncePod"] then "no second pod can mount it. Fix: use a claim with ReadWriteOnce, or label it __BACKUP_MARK__=false"
          else null end)}
    end
  | .key = "\(.kind).\(.namespace).\(.name)"[:253]]
| unique_by(.key) | sort_by(.size | bytes)
