import { type Json, objectAt, textAt } from "../../../base/json";
import type { PersistentVolumeClaim } from "../../../base/kubernetes/kinds/builtIn";
import { type StateResource, unwrapSecrets } from "../../../base/pulumi/state";
import { isOwnMachineUrn, resourceType } from "../../../base/pulumi/resourceTypes";
import { nameOfUrn, typeOfUrn, typesOfUrn } from "../../../base/pulumi/urn";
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

/** Undefined until a deployment has bootstrapped etcd. */
export const bootstrapOf = (resources: readonly Resource[]): Resource | undefined =>
  resources.find(({ type }) => type === resourceType.bootstrap);

/** A replaced resource can have the URN of its successor. */
export const referenceOf = ({ urn, id = "" }: Resource): string => `${urn}::${id}`;

export const isProvider = ({ type }: Resource): boolean => type.startsWith("pulumi:providers:");

/** The types in the URN of a resource below a component for the cluster or for its secrets. */
const belowOwnComponent = /(^|\$)hybrid:(cluster|secrets):/;
const vendorOrProviderType = /^(hcloud|proxmoxve|talos|pulumi:providers):/;
const generatedSecretType = /^(random|tls):/;

/**
 * Whether the program has created it, of the resources outside of Kubernetes. The others are those of the owner's
 * code, which can have a parent of the program, or one whose type also begins with `hybrid:`.
 */
export function isOfProgram({ urn, type }: Resource): boolean {
  if (!belowOwnComponent.test(typesOfUrn(urn))) return false;
  // The program creates no Hetzner volume.
  if (type === resourceType.volume) return false;
  return vendorOrProviderType.test(type) || isOwnMachineUrn(urn);
}

/** Whether its deletion from the state deletes something at a vendor. */
export function isReal(resource: Resource): boolean {
  const isAtVendor = resource.custom === true && !isProvider(resource);
  const outlivesState = resource.external === true || resource.retainOnDelete === true;
  return isAtVendor && !outlivesState;
}

export const inputsOf = ({ inputs }: Resource): Json => (unwrapSecrets(inputs) ?? {}) as Json;
export const outputsOf = ({ outputs }: Resource): Json => (unwrapSecrets(outputs) ?? {}) as Json;

/** The claims among resources, as the API server last returned them. */
export const deployedClaims = (resources: readonly Resource[]): readonly PersistentVolumeClaim[] =>
  resources
    .filter(({ type }) => type === resourceType.claim)
    .map((claim) => objectAt(outputsOf(claim)));

/** The certificate of the cluster's Kubernetes authority; empty if the state has none. */
function authorityIn(resources: readonly Resource[]): string {
  const secrets = resources
    .filter(({ type }) => type === resourceType.machineSecrets)
    .find(isOfProgram);
  if (secrets === undefined) return "";
  return textAt(outputsOf(secrets), "machineSecrets", "certs", "k8s", "cert");
}

/** The providers that lead to this cluster. The owner's code can have others, also for other clusters. */
function clusterProviders(resources: readonly Resource[]): readonly string[] {
  const authority = authorityIn(resources);
  const hasAuthority = (provider: Resource): boolean =>
    authority !== "" && textAt(inputsOf(provider), "kubeconfig").includes(authority);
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
  generatedSecretType.test(resource.type) ||
  resource.urn.includes(`${resourceType.persistentAuth}$`);

/** The owner has protected it, and the program knows nothing about it. It may be the bucket of the backups. */
export function isProtectedByOwner(resource: Resource): boolean {
  if (isOfProgram(resource) || isIdentity(resource)) return false;
  return resource.protect === true && isReal(resource);
}

export const isAt = (site: Site | undefined, { type }: Resource): boolean =>
  site !== undefined && type.startsWith(`${packages[site]}:`);

/** @param providers the result of `clusterProviders` */
function endsWithNodes(resource: Resource, providers: readonly string[]): boolean {
  const { urn, type, provider = "" } = resource;
  const isKubernetes = providers.includes(referenceOf(resource)) || providers.includes(provider);
  if (isKubernetes || isOwnMachineUrn(urn)) return true;
  const isOfTalos = type.startsWith("talos:") && isOfProgram(resource);
  return isOfTalos && !isIdentity(resource);
}

/** Whether a resource stays for its own sake, and not only because another one needs it. */
function mustStay(resource: Resource, skippedSite: Site | undefined): boolean {
  if (resource.type === resourceType.stack) return true;
  // These providers have the tokens for a later run.
  if (isProvider(resource) && resource.type !== resourceType.kubernetesProvider) return true;
  return isIdentity(resource) || isProtectedByOwner(resource) || isAt(skippedSite, resource);
}

/** Whether a resource that stays keeps another one in the state. */
function needs(resource: Resource, candidate: Resource): boolean {
  if (referenceOf(candidate) === resource.provider) return true;
  const { parent, dependencies = [] } = resource;
  const isParent = candidate.urn === parent;
  const isDependency = dependencies.includes(candidate.urn) && isProtectedByOwner(resource);
  if (!isParent && !isDependency) return false;
  // Nothing keeps a part of the cluster.
  const isPartOfCluster = isOfProgram(candidate) && isReal(candidate);
  return !isPartOfCluster;
}

/** @param resources of a decrypted state */
export function fatesOf(resources: readonly Resource[], skippedSite?: Site): Fates {
  const providers = clusterProviders(resources);
  const inCluster = resources.filter((resource) => endsWithNodes(resource, providers));
  const others = resources.filter((resource) => !endsWithNodes(resource, providers));
  const kept = new Set(others.filter((resource) => mustStay(resource, skippedSite)));
  // The loop also visits the resources that it adds.
  for (const resource of kept) {
    for (const candidate of others) if (needs(resource, candidate)) kept.add(candidate);
  }
  return {
    kept: others.filter((resource) => kept.has(resource)),
    inCluster,
    deleted: others.filter((resource) => !kept.has(resource)),
  };
}
