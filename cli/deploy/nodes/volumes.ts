import { dnsNamespace, galeraName } from "../../../components/galeraDns/names";
import { isReady } from "../../../components/shared/kubernetes/readiness";
import { vaultNamespace } from "../../../components/vault/names";
import type { PersistentVolume, Pod } from "../../../base/kubernetes/kinds/builtIn";
import { sharedStorageClass } from "../../../config/sections/sharedStorage";
import {
  isActive,
  nameOf,
  namespaceOf,
  nodeNameOf,
  qualifiedName,
} from "../../stack/cluster/objects";

/** A PersistentVolume on the disk of a node. */
export interface LocalVolume {
  readonly name: string;
  readonly claim: { readonly namespace: string; readonly name: string; readonly uid: string };
  /** Ready pods on other nodes that have the same data; undefined if it is not replicated. */
  readonly replicas: number | undefined;
}

const replicaName = new RegExp(
  `^(${dnsNamespace}/(storage-)?${galeraName}|${vaultNamespace}/(data-)?(openbao|vault)|databases/postgres)-\\d+$`,
);

/** Whether a pod belongs to Galera, Vault or the shared PostgreSQL cluster, which copy their data to a new pod. */
export const isReplica = (pod: Pod): boolean => replicaName.test(qualifiedName(pod));

/** The nodes that the affinity of a PersistentVolume names. */
export const hostsOf = (volume: PersistentVolume): readonly string[] =>
  (volume.spec?.nodeAffinity?.required?.nodeSelectorTerms ?? [])
    .flatMap((term) => term.matchExpressions ?? [])
    .filter(({ key, operator }) => key === "kubernetes.io/hostname" && operator === "In")
    .flatMap(({ values }) => values ?? []);

const isOnDisk = (volume: PersistentVolume, nodeName: string): boolean => {
  const hosts = hostsOf(volume);
  return hosts.length > 0 && hosts.every((host) => host === nodeName);
};

/**
 * The volumes that are lost with a node. Those of Proxmox and Hetzner are not, and that of a share only leads to its files.
 *
 * @param hasReplicas false if Vault has one server
 */
export function localVolumes(
  nodeName: string,
  volumes: readonly PersistentVolume[],
  pods: readonly Pod[],
  hasReplicas = true,
): readonly LocalVolume[] {
  const others = pods.filter(
    (pod) => isReplica(pod) && isActive(pod) && isReady(pod) && nodeNameOf(pod) !== nodeName,
  );
  return volumes
    .filter((volume) => isOnDisk(volume, nodeName))
    .filter((volume) => volume.spec?.storageClassName !== sharedStorageClass)
    .map((volume) => {
      const { namespace = "", name = "", uid = "" } = volume.spec?.claimRef ?? {};
      const claim = { namespace, name, uid };
      const replicas =
        hasReplicas && replicaName.test(`${claim.namespace}/${claim.name}`)
          ? others.filter((pod) => namespaceOf(pod) === claim.namespace).length
          : undefined;
      return { name: nameOf(volume), claim, replicas };
    });
}

/** Whether the other two of three pods have the data and a quorum. */
export const isRecoverable = ({ replicas = 0 }: LocalVolume): boolean => replicas >= 2;

export function describeVolume({ name, claim, replicas }: LocalVolume): string {
  const data = replicas === undefined ? "not replicated" : `${replicas} of 2 other replicas ready`;
  return `${claim.name === "" ? name : `${claim.namespace}/${claim.name}`} (${data})`;
}
