import type {
  PersistentVolumeClaim,
  ResourceQuota,
  StorageClass,
} from "../../../base/kubernetes/kinds/builtIn";
import { parseQuantity } from "../../../base/quantity";
import { allowanceQuotaName } from "../../../config/model/storage/allowanceQuota";
import { hetznerClassesOf, type NamespaceRoom } from "../../../config/model/storage/allowances";
import { csiDrivers } from "../../../config/model/storage/volumeClasses";
import type { StackContext } from "../context";
import type { Cluster } from "./cluster";
import { annotationOf, nameOf, namespaceOf, requestedSize, storageClassOf } from "./objects";
import { storageClassesPath } from "./storageClasses";

/* What the allowances of volumes at Hetzner count in a running cluster. */

/** The declared classes of Hetzner's driver, which a new cluster still lacks, and those that only the cluster has. */
export async function hetznerClasses({
  cluster,
  settings,
}: Pick<StackContext, "cluster" | "settings">): Promise<readonly string[]> {
  const declared = hetznerClassesOf(settings);
  if (declared.length === 0) return [];
  const classes: readonly StorageClass[] = await cluster.list(storageClassesPath);
  const live = classes.filter(({ provisioner }) => provisioner === csiDrivers.vps).map(nameOf);
  return [...new Set([...declared, ...live])];
}

/** What a claim takes of an allowance. For a quota, the old annotation of the class wins over the field. */
export const roomOfClaim = (claim: PersistentVolumeClaim): NamespaceRoom => ({
  namespace: namespaceOf(claim),
  storageClass:
    annotationOf(claim, "volume.beta.kubernetes.io/storage-class") || storageClassOf(claim),
  count: 1,
  totalGiB: (parseQuantity(requestedSize(claim)) ?? 0) / 2 ** 30,
});

/** The quota of each namespace that has an allowance. */
export const allowanceQuotas = (cluster: Cluster): Promise<readonly ResourceQuota[]> =>
  cluster.list("/api/v1/resourcequotas", { fieldSelector: `metadata.name=${allowanceQuotaName}` });

/** The API server's words for a claim whose namespace lacks the quota of its class. */
export const lacksQuota = (message: string): boolean =>
  /insufficient quota to consume: \S+\.storageclass\./.test(message);

/** Whether an allowance has refused a request. The API server gives the reason only as text. */
export const isAllowanceRefusal = (message: string): boolean =>
  message.includes(`quota: ${allowanceQuotaName}`) ||
  message.includes("ValidatingAdmissionPolicy 'hybrid-hetzner-") ||
  lacksQuota(message);
