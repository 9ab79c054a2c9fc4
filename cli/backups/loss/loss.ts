import { databaseLabel } from "../../../platform/backups/model/claimBackups";
import type { KubernetesObject } from "../../../base/kubernetes/kinds/live";
import type { PostgresCluster } from "../../../base/kubernetes/kinds/cloudNativePg";
import type {
  Namespace,
  PersistentVolume,
  PersistentVolumeClaim,
} from "../../../base/kubernetes/kinds/builtIn";
import { labelOf, namespaceOf, qualifiedName } from "../../stack/cluster/objects";
import type { Backup, BackupContext } from "../data/holder";

/** Reads the bucket from this machine. It needs no cluster. */
export interface BucketContext extends Omit<BackupContext, "cluster"> {
  /** The age identity that follows from the seed; undefined if the state has none. */
  readonly identity: string | undefined;
  /** The values of `platformSecret`, from which the passwords of restic follow. */
  readonly repositoryKeys?: { readonly key: string; readonly oldPassword: string };
  /** Decrypts PostgreSQL's archive; undefined if the state has no seed, and so no encrypted archive. */
  readonly archiveKey: string | undefined;
}

export interface DataContext extends BucketContext, BackupContext {}

/** The storage of a cluster before its loss. */
export interface ClusterStorage {
  readonly namespaces: readonly Namespace[];
  /** Those with a volume. `spec.volumeName` is the name of its disk. */
  readonly claims: readonly PersistentVolumeClaim[];
  /** The clusters of CloudNativePG. */
  readonly databases: readonly PostgresCluster[];
  /** The backup of objects from which it was read. */
  readonly backup?: Backup | undefined;
}

/** Neither confirms a loss: `missing`, no machine has the disk that the stack file names; `silent`, its machine cannot tell. */
export type ShareFate = "survived" | "lost" | "missing" | "silent";

/** What the vendors and the owner say about the disks. */
export interface Loss {
  /** The Kubernetes objects are lost too. */
  readonly isNewCluster: boolean;
  readonly storage: ClusterStorage;
  /** The claims whose disks are gone, as `<namespace>/<name>`. */
  readonly lostClaims: readonly string[];
  /** A PersistentVolume for each surviving disk that the cluster lacks, with namespace and name in `claimRef`. */
  readonly volumes: readonly PersistentVolume[];
  /** The claims of a running cluster that get one of these in place of their own PersistentVolume. */
  readonly movedClaims?: readonly string[];
  /** The claims whose disks wait for the owner's choice. */
  readonly undecidedClaims?: readonly string[];
  /** By `placeOf`. Only its applications can tell the fate of an NFS export. */
  readonly shares?: Readonly<Record<string, ShareFate>>;
  /** Only backups until this time count. ISO 8601. */
  readonly at?: string | undefined;
}

export const isLost = ({ lostClaims }: Loss, claim: PersistentVolumeClaim): boolean =>
  lostClaims.includes(qualifiedName(claim));

export const isMoved = ({ movedClaims = [] }: Loss, claim: PersistentVolumeClaim): boolean =>
  movedClaims.includes(qualifiedName(claim));

export const claimOfVolume = (volume: PersistentVolume): string =>
  qualifiedName({ metadata: volume.spec?.claimRef ?? {} });

export const isRebound = ({ volumes }: Loss, claim: PersistentVolumeClaim): boolean =>
  volumes.map(claimOfVolume).includes(qualifiedName(claim));

/** Whether data with a replica on each of these claims is lost. The claims of a lost cluster can be unknown. */
export const areLost = (loss: Loss, claims: readonly PersistentVolumeClaim[]): boolean =>
  loss.isNewCluster
    ? !claims.some(
        (claim) => isRebound(loss, claim) || loss.undecidedClaims?.includes(qualifiedName(claim)),
      )
    : claims.length > 0 && claims.every((claim) => isLost(loss, claim));

/** The cluster of CloudNativePG to which a claim or a pod belongs; empty for others. */
export const clusterOf = (object: KubernetesObject): string => labelOf(object, databaseLabel);

export const claimsOfCluster = (
  { storage }: Loss,
  namespace: string,
  name: string,
): readonly PersistentVolumeClaim[] =>
  storage.claims.filter((claim) => namespaceOf(claim) === namespace && clusterOf(claim) === name);
