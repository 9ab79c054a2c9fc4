import type { PolicyResource, ResourceValidationArgs } from "@pulumi/policy";
import { resourceType } from "../../base/pulumi/resourceTypes";
import { type DeclaredFeature, enabledFeature } from "../engine/enabledFeatures";
import { programInputs } from "../engine/program";

/** The components above a resource, nearest first. */
export function ancestors({ parent }: PolicyResource): readonly PolicyResource[] {
  return parent === undefined ? [] : [parent, ...ancestors(parent)];
}

/** The nearest component of a type above a resource. */
export function ancestorOfType(resource: PolicyResource, type: string): PolicyResource | undefined {
  return ancestors(resource).find((ancestor) => ancestor.type === type);
}

type Resource = Pick<ResourceValidationArgs, "urn" | "opts">;

/** The third part of a URN: types from the outermost component to the resource, separated by `$`. */
const typesIn = (urn = ""): readonly string[] => (urn.split("::")[2] ?? "").split("$");

/** Types of the components above a resource. Resource rules have no other way to know them. */
export function componentTypes({ urn, opts }: Resource): readonly string[] {
  return [...typesIn(urn).slice(0, -1), ...typesIn(opts.parent)];
}

/** Whether a server or VM is a node of the cluster, and not another machine of the owner. */
export const isNodeMachine = (resource: Resource): boolean =>
  componentTypes(resource).includes(resourceType.talosNode);

/** Components of the core. Their pods need access to their node. */
const programComponents: readonly string[] = [
  resourceType.hybridCluster,
  "hybrid:cluster:ClusterNetwork",
  "hybrid:cluster:ClusterStorage",
  "hybrid:cluster:EtcdSnapshots",
  "hybrid:dns:GaleraDns",
  "hybrid:dns:ProviderDns",
  "hybrid:inference:GpuInference",
  "hybrid:secrets:Vault",
  "hybrid:secrets:VaultLogin",
];

export const isCoreResource = (resource: Resource): boolean =>
  componentTypes(resource).some((type) => programComponents.includes(type));

/** Whether one of our components has created a resource, and not the owner's code. */
export const isOfHybrid = (resource: Resource): boolean =>
  componentTypes(resource).some((type) => type.startsWith("hybrid:"));

/** The enabled feature that a resource belongs to. */
export const featureOf = (resource: Resource): DeclaredFeature | undefined =>
  componentTypes(resource)
    .map((type) => enabledFeature(/^hybrid:feature:(.+)/.exec(type)?.[1] ?? ""))
    .find((feature) => feature !== undefined);

/** Whether a feature or a component of the platform has created a resource. An owner may use the other two as a parent. */
export const isOfPlatform = (resource: Resource): boolean =>
  componentTypes(resource).some(
    (type) =>
      type.startsWith("hybrid:") &&
      type !== resourceType.hybridCluster &&
      type !== resourceType.app,
  );

type Inputs = Readonly<Record<string, unknown>>;

/** The inputs of a resource's parent, if that is a component of this type. */
const parentInputs = ({ opts }: Resource, type: string): Inputs | undefined =>
  typesIn(opts.parent).at(-1) === type ? programInputs.at(opts.parent)?.props : undefined;

/** The inputs of the application that a resource belongs to. They state the privileges of its entry. */
export const appOf = (resource: Resource): Inputs | undefined =>
  parentInputs(resource, resourceType.app);

/** The inputs of the TalosNode that a machine or a machine config belongs to. */
export const nodeOf = (resource: Resource): Inputs | undefined =>
  parentInputs(resource, resourceType.talosNode);

/** Whether a resource belongs to a Vault with `vault.csi`. */
export const isOfVaultWithCsi = (resource: Resource): boolean =>
  parentInputs(resource, "hybrid:secrets:Vault")?.["csi"] === true;

export const isProgramResource = (resource: Resource): boolean =>
  isCoreResource(resource) || featureOf(resource) !== undefined;

/** Types and name of a resource, which are unique in a stack: the URN without stack and project. */
export const identityOf = ({ urn }: Pick<Resource, "urn">): string =>
  urn.split("::").slice(2).join("::");
