import {
  machineProvisioner,
  machineStorageClass,
  machinesWithVolumes,
} from "../../../../config/model/storage/volumeClasses";
import type { CoreSettings } from "../../../../config/sections/settings";
import { cel } from "../../../../base/kubernetes/admissionPolicy";
import { finding, type Parts, type Rule } from "../rule";
import { workloadResources } from "../workloads";
import { isGalera, mariaDbResources } from "./galera";

const blockClasses = ["hcloud-volumes", "proxmox", "local-path"];
const provisioners = ["csi.hetzner.cloud", "csi.proxmox.sinextra.dev", "rancher.io/local-path"];
const replicating = cel("(?i)longhorn|rook|ceph|linstor|openebs|mayastor|glusterfs");

const classResources = { group: "storage.k8s.io", resources: ["storageclasses"] } as const;
const claimResources = [...workloadResources, { group: "", resources: ["persistentvolumeclaims"] }];

/** CEL for the specs of the claims that an object is or creates. */
const claimsOf = ({ spec, pod }: Parts): string => `(
  (request.kind.kind == 'PersistentVolumeClaim' ? [${spec}] : [])
  + ${spec}.?volumeClaimTemplates.orValue([]).map(claim, claim.spec)
  + ${pod}.?volumes.orValue([]).map(v, has(v.ephemeral), v.ephemeral.volumeClaimTemplate.spec))`;

const retained: Rule = {
  name: "volumes-are-retained",
  resources: [
    classResources,
    mariaDbResources,
    { group: "", resources: ["persistentvolumes"] },
    { group: "apps", resources: ["statefulsets"] },
  ],
  findings: ({ object, spec }) => [
    finding(`${object}.?reclaimPolicy.orValue('Retain') != 'Retain'`, "'reclaimPolicy is Delete'"),
    // A driver follows its class. A later change is the way to delete a disk.
    finding(
      `oldObject == null && !('pv.kubernetes.io/provisioned-by' in ${object}.metadata.?annotations.orValue({}))
        && ${spec}.?persistentVolumeReclaimPolicy.orValue('Retain') != 'Retain'`,
      `'persistentVolumeReclaimPolicy is ' + ${spec}.persistentVolumeReclaimPolicy`,
    ),
    `['whenDeleted', 'whenScaled'].map(key,
      ${spec}.?persistentVolumeClaimRetentionPolicy.or(${spec}.?storage.?pvcRetentionPolicy)[?key].orValue('Retain') != 'Retain',
      key + ' is Delete')`,
  ],
  fix: "set it to Retain.",
};

const oneSite = (ofMachines: readonly string[]): Rule => ({
  name: "storage-stays-on-one-site",
  resources: [classResources],
  findings: ({ object }) => [
    finding(
      `${object}.provisioner.matches(${replicating})`,
      `'provisioner ' + ${object}.provisioner + ' replicates volumes over the sites'`,
    ),
    finding(
      `${object}.provisioner in ${cel([...provisioners, ...ofMachines])} && ${object}.volumeBindingMode != 'WaitForFirstConsumer'`,
      "'volumeBindingMode is Immediate'",
    ),
  ],
  fix: "use a provisioner of the cluster's classes and volumeBindingMode: WaitForFirstConsumer.",
});

const oneWriter = (ofMachines: readonly string[]): Rule => ({
  name: "proxmox-claims-have-one-writer",
  resources: claimResources,
  findings: (parts) => [
    `${claimsOf(parts)}.map(claim, claim.?storageClassName.orValue('') in ${cel([...blockClasses, ...ofMachines])}
      && claim.?accessModes.orValue([]).exists(mode, !mode.startsWith('ReadWriteOnce')),
      'a claim of the class ' + claim.storageClassName + ' is for several nodes')`,
  ],
  fix: "set accessModes: [ReadWriteOnce].",
});

const localPath: Rule = {
  name: "local-path-is-for-replicated-data",
  resources: [...claimResources, mariaDbResources],
  findings: (parts) => [
    finding(
      `${claimsOf(parts)}.exists(claim, claim.?storageClassName.orValue('') == 'local-path')
        || ${parts.spec}.?storage.?storageClassName.orValue('') == 'local-path' && !${isGalera(parts)}`,
      "'a claim of the class local-path would be lost with its node'",
    ),
  ],
  fix: "use the storage class of the site: hcloud-volumes or proxmox.",
};

export function storageRules(core: CoreSettings): readonly Rule[] {
  const hasMachines = machinesWithVolumes(core).length > 0;
  return [
    retained,
    oneSite(hasMachines ? [machineProvisioner] : []),
    oneWriter(hasMachines ? [machineStorageClass] : []),
    localPath,
  ];
}
