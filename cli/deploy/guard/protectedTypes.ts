import { isOwnMachineUrn, resourceType } from "../../../base/pulumi/resourceTypes";
import { sharedStorageClass } from "../../../config/sections/sharedStorage";
import { valueAt } from "../../../base/values";
import { isReplacedOrDeleted, type PlannedResource } from "./plan";

const volumeTypes: readonly RegExp[] = [
  /^hcloud:index\/volume:Volume$/,
  /^kubernetes:core\/v1:PersistentVolume(Claim)?$/,
];

/** Types that hold state or an identity. They need an override even without `protect`. */
const protectedTypes: readonly (readonly [type: RegExp, description: string])[] = [
  [new RegExp(`^${resourceType.server}$`), "a server and its disk"],
  [new RegExp(`^${resourceType.homeVm}$`), "a VM and its disks"],
  [/^hcloud:index\/primaryIp:PrimaryIp$/, "a public address"],
  [/^hcloud:index\/snapshot:Snapshot$/, "a snapshot"],
  [/^talos:machine\/secrets:Secrets$/, "the machine secrets of the cluster"],
  [/^talos:machine\/bootstrap:Bootstrap$/, "the bootstrap of the cluster, which can run only once"],
  [/^random:index\/random(Password|Bytes):/, "a password or key that is in use"],
  [/^pulumi:providers:kubernetes$/, "the provider of all resources in the cluster"],
  [/^kubernetes:core\/v1:Namespace$/, "a namespace and all its objects"],
  [/^kubernetes:apps\/v1:StatefulSet$/, "a StatefulSet"],
  [
    /^kubernetes:apiextensions\.k8s\.io\/v1:CustomResourceDefinition$/,
    "a CustomResourceDefinition and all its objects",
  ],
  [/^kubernetes:helm\.sh\/v3:Release$/, "a Helm release and its objects"],
  [/^kubernetes:k8s\.mariadb\.com\/[^:]+:(?:MariaDB|Database)$/, "a database"],
  [/^kubernetes:dns\.cav\.enablers\.ob\/[^:]+:(?:Cluster)?Zone$/, "a DNS zone and its keys"],
];

export const isVolume = ({ type }: PlannedResource): boolean =>
  volumeTypes.some((pattern) => pattern.test(type));

export const isSharedAccess = (resource: PlannedResource): boolean =>
  isVolume(resource) &&
  valueAt(resource.before?.inputs, "spec", "storageClassName") === sharedStorageClass;

/** Describes a volume that the plan replaces or deletes. */
export const volumeLoss = (resource: PlannedResource): string =>
  isSharedAccess(resource) ? "the access to a share, whose files stay" : "a volume and its data";

/** Describes a protected resource that the plan replaces or deletes; undefined for all others. */
export function protectedLoss(resource: PlannedResource): string | undefined {
  const { type, before, after } = resource;
  if (!isReplacedOrDeleted(resource)) return undefined;
  if (isOwnMachineUrn(resource.urn)) return "a machine's place in the cluster";
  const description = protectedTypes.find(([pattern]) => pattern.test(type))?.[1];
  const isProtected = before?.isProtected === true || after?.isProtected === true;
  return description ?? (isProtected ? "a resource with 'protect'" : undefined);
}
