import { type Json, objectAt, textAt } from "../../../config/base/json";
import type { PersistentVolumeClaim } from "../../../config/base/kubernetes/kinds/builtIn";
import { type StateResource, unwrapSecrets } from "../../../config/base/pulumi/state";
import { isOwnMachineUrn, resourceType } from "../../../config/base/pulumi/resourceTypes";
import { nameOfUrn, typeOfUrn, typesOfUrn } from "../../../config/base/pulumi/urn";
import type { Site } from "../../../config/sections/settings";

/** With the options and links that a deletion must respect. */
export interface Resource extends StateResource {
  readonly external?: boolean;
  readonly dependencies?: readonly string[];
  readonly propertyDependencies?: Readonly<Record<string, readonly string[] | null>>;
  readonly deletedWith?: string;
  readonly replaceWith?: readonly string[];
}

export const packages: Readonly<Record<Site, string>> = { vps: "hcloud", home: "proxmoxve" };

export function partsOfUrn(urn: string): { readonly type: string; readonly name: string } {
  return { type: typeOfUrn(urn), name: nameOfUrn(urn) };
}

export const resourceNameOf = ({ urn }: Resource): string => nameOfUrn(urn);

export const bootstrapType = "talos:machine/bootstrap:Bootstrap";

/** Undefined until a deployment has bootstrapped etcd. */
export const bootstrapOf = (resources: readonly Resource[]): Resource | undefined =>
  resources.find(({ type }) => type === bootstrapType);

/** A replaced resource can have the URN of its successor. */
export const referenceOf = ({ urn, id = "" }: Resource): string => `${urn}::${id}`;

export const isProvider = ({ type }: Resource): boolean => type.startsWith("pulumi:providers:");

/**
 * Whether the program has created it, of the resources outside of Kubernetes. The others are those of the owner's
 * code, which can have a parent of the program, or one whose type also begins with `hybrid:`.
 */
export const isOfProgram = ({ urn, type }: Resource): boolean =>
  /(^|\$)hybrid:(cluster|secrets):/.test(typesOfUrn(urn)) &&
  (/^(hcloud|proxmoxve|talos|pulumi:providers):/.test(type) || isOwnMachineUrn(urn)) &&
  type !== resourceType.volume;

/** Whether its deletion from the state deletes something at a vendor. */
export const isReal = (resource: Resource): boolean =>
  resource.custom === true &&
  !isProvider(resource) &&
  !resource.external &&
  !resource.retainOnDelete;

export const inputsOf = ({ inputs }: Resource): Json => (unwrapSecrets(inputs) ?? {}) as Json;
export const outputsOf = ({ outputs }: Resource): Json => (unwrapSecrets(outputs) ?? {}) as Json;

/** The claims among resources, as the API server last returned them. */
export const deployedClaims = (resources: readonly Resource[]): readonly PersistentVolumeClaim[] =>
  resources
    .filter(({ type }) => type === resourceType.claim)
    .map((claim) => objectAt(outputsOf(claim)));

/** The providers that lead to this cluster. The owner's code can have others, also for other clusters. */
function clusterProviders(resources: readonly Resource[]): readonly string[] {
  const secrets = resources.find(
    (one) => one.type === resourceType.machineSecrets && isOfProgram(one),
  );
  const authority = secrets && textAt(outputsOf(secrets), "machineSecrets", "certs", "k8s", "cert");
  const hasAuthority = (provider: Resource): boolean =>
    Boolean(authority) && textAt(inputsOf(provider), "kubeconfig").includes(authority ?? "");
  return resources
    .filter(({ type }) => type === resourceType.kubernetesProvider)
    .filter((provider) => isOfProgram(provider) || hasAuthority(provider))
    .map(referenceOf);
}

/** What becomes of each resource of a state. */
export interface Fates {
  /** They stay in the state. */
  readonly kept: readonly Resource[];
  /** They end with the nodes, so they are only removed from the state. */
  readonly inCluster: readonly Resource[];
  /** The engine deletes them. */
  readonly deleted: readonly Resource[];
}

/** Keys and generated passwords. The backups are of no use without them. */
const isIdentity = (resource: Resource): boolean =>
  /^(random|tls):/.test(resource.type) || resource.urn.includes(`${resourceType.persistentAuth}$`);

/** The owner has protected it, and the program knows nothing about it. It may be the bucket of the backups. */
export const isProtectedByOwner = (resource: Resource): boolean =>
  resource.protect === true && isReal(resource) && !isOfProgram(resource) && !isIdentity(resource);

export const isAt = (site: Site | undefined, { type }: Resource): boolean =>
  site !== undefined && type.startsWith(`${packages[site]}:`);

/** @param resources of a decrypted state */
export function fatesOf(resources: readonly Resource[], skippedSite?: Site): Fates {
  const providers = clusterProviders(resources);
  const isInCluster = (one: Resource): boolean =>
    providers.includes(referenceOf(one)) ||
    providers.includes(one.provider ?? "") ||
    isOwnMachineUrn(one.urn) ||
    (one.type.startsWith("talos:") && isOfProgram(one) && !isIdentity(one));
  const others = resources.filter((one) => !isInCluster(one));
  const kept = new Set<Resource>();
  const keep = (resource: Resource): void => {
    if (kept.has(resource)) return;
    kept.add(resource);
    const needs = isProtectedByOwner(resource) ? (resource.dependencies ?? []) : [];
    for (const one of others) {
      const isNeeded = one.urn === resource.parent || needs.includes(one.urn);
      // Nothing keeps a part of the cluster.
      const isPart = isOfProgram(one) && isReal(one);
      if (referenceOf(one) === resource.provider || (isNeeded && !isPart)) keep(one);
    }
  };
  // The providers have the tokens for a later run.
  const isRoot = (one: Resource): boolean =>
    one.type === resourceType.stack ||
    (isProvider(one) && one.type !== resourceType.kubernetesProvider);
  for (const one of others) {
    if (isRoot(one) || isIdentity(one) || isProtectedByOwner(one) || isAt(skippedSite, one))
      keep(one);
  }
  return {
    kept: others.filter((one) => kept.has(one)),
    inCluster: resources.filter(isInCluster),
    deleted: others.filter((one) => !kept.has(one)),
  };
}
