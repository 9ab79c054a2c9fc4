import { nameOf } from "../../../components/shared/kubernetes/objectName";
import type {
  Node,
  OwnerReference,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  PodTemplate,
  Secret,
  Selector,
  VolumeAttachment,
} from "../../../base/kubernetes/kinds/builtIn";
import type {
  Condition,
  CustomObject,
  KubernetesObject,
  ObjectWithConditions,
} from "../../../base/kubernetes/kinds/live";
import { tenantBackupClass, tenantPriorityClass } from "../../../config/names/tenantLabel";
import { ownValue } from "../../../base/values";

/* The fields that many commands read. A missing text is "", because Kubernetes omits an empty one. */

export { nameOf };
export const namespaceOf = (object: KubernetesObject): string => object.metadata?.namespace ?? "";
export const qualifiedName = (object: KubernetesObject): string =>
  `${namespaceOf(object)}/${nameOf(object)}`;
export const uidOf = (object: KubernetesObject): string => object.metadata?.uid ?? "";
export const createdAt = (object: KubernetesObject): string =>
  object.metadata?.creationTimestamp ?? "";
export const isDeleted = (object: KubernetesObject | undefined): boolean =>
  Boolean(object?.metadata?.deletionTimestamp);

export const labelOf = (object: KubernetesObject | undefined, key: string): string =>
  ownValue(object?.metadata?.labels ?? {}, key) ?? "";
export const annotationOf = (object: KubernetesObject | undefined, key: string): string =>
  ownValue(object?.metadata?.annotations ?? {}, key) ?? "";

type ObjectWithPhase = CustomObject<{ status: { phase: string } }>;

export const phaseOf = (object: ObjectWithPhase | undefined): string => object?.status?.phase ?? "";

export const conditionOf = (
  object: ObjectWithConditions | undefined,
  type: string,
): Condition | undefined =>
  object?.status?.conditions?.find((condition) => condition.type === type);

export const hasCondition = (
  object: ObjectWithConditions | undefined,
  type: string,
  status = "True",
): boolean => conditionOf(object, type)?.status === status;

export const findNamed = <Kind extends KubernetesObject>(
  objects: readonly Kind[],
  name: string,
): Kind | undefined => objects.find((object) => nameOf(object) === name);

/** The last of those with the latest time. @param timeOf ISO 8601, in UTC */
export const newestBy = <Item>(
  items: readonly Item[],
  timeOf: (item: Item) => string,
): Item | undefined =>
  items.toSorted((first, second) => timeOf(first).localeCompare(timeOf(second))).at(-1);

/** `matchLabels` of a label selector, as a query takes them. */
export const selectorOf = (selector: Selector | undefined): string =>
  Object.entries(selector?.matchLabels ?? {})
    .map(([key, value]) => `${key}=${value}`)
    .join(",");

export const nodeNameOf = (podOrAttachment: CustomObject<{ spec: { nodeName: string } }>): string =>
  podOrAttachment.spec?.nodeName ?? "";

export const hasEnded = (pod: ObjectWithPhase): boolean =>
  ["Succeeded", "Failed"].includes(phaseOf(pod));

/** Whether a pod has neither ended nor been deleted. */
export const isActive = (pod: ObjectWithPhase): boolean => !hasEnded(pod) && !isDeleted(pod);

/** The owner reference of the controller that recreates an object. */
export const controllerOf = (object: KubernetesObject): OwnerReference | undefined =>
  object.metadata?.ownerReferences?.find(({ controller }) => controller === true);

export const isOfJob = (pod: Pod): boolean => controllerOf(pod)?.kind === "Job";

/** Maintenance neither waits for such a pod nor trusts its labels: a tenant could block every upgrade. */
export const isOfTenant = (pod: PodTemplate): boolean =>
  [tenantPriorityClass, tenantBackupClass].some((name) => name === pod.spec?.priorityClassName);

/** The claims that a pod, or the template of one, mounts. */
export const claimNamesOf = (pod: PodTemplate): readonly string[] =>
  (pod.spec?.volumes ?? [])
    .map((volume) => volume.persistentVolumeClaim?.claimName ?? "")
    .filter(Boolean);

export const storageClassOf = (
  claimOrVolume: PersistentVolumeClaim | PersistentVolume | undefined,
): string => claimOrVolume?.spec?.storageClassName ?? "";

/** The name of the PersistentVolume of a claim; empty until it has one. */
export const volumeNameOf = (claim: PersistentVolumeClaim): string => claim.spec?.volumeName ?? "";

/** The size that a claim requests, such as `10Gi`. */
export const requestedSize = (claim: PersistentVolumeClaim | undefined): string =>
  claim?.spec?.resources?.requests?.["storage"] ?? "";

export const attachmentsPath = "/apis/storage.k8s.io/v1/volumeattachments";

/** The name of the PersistentVolume of a VolumeAttachment. */
export const attachedVolumeOf = (attachment: VolumeAttachment): string =>
  attachment.spec?.source?.persistentVolumeName ?? "";

export const isCordoned = (node: Pick<Node, "metadata" | "spec">): boolean =>
  node.spec?.unschedulable === true;

/** The `InternalIP` of a VPS is its public address. */
export const nodeAddressOf = (node: Node | undefined, type = "InternalIP"): string =>
  node?.status?.addresses?.find((address) => address.type === type)?.address ?? "";

export const secretText = (secret: Secret | undefined, key: string): string =>
  Buffer.from(ownValue(secret?.data ?? {}, key) ?? "", "base64").toString();

/** The PostgreSQL clusters of all namespaces. */
export const databasesPath = "/apis/postgresql.cnpg.io/v1/clusters";
