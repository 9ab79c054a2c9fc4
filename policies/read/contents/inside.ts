import type { ResourceValidationArgs } from "@pulumi/policy";
import type { FixableError } from "../../../base/fixableError";
import { resourceType } from "../../../base/pulumi/resourceTypes";

/** What the pack knows of the objects of a chart, a Kustomize directory or YAML that no provider has registered. */
export interface Inside {
  /** The name of the resource in messages and settings. */
  readonly subject: string;
  /** Then the input `objs` has the objects. Otherwise the resource keeps its inputs, and a chart is judged by its values. */
  readonly isRendered: boolean;
  /** Why the cluster can get other objects. */
  readonly doubt?: string | undefined;
  /** The accident that hides its objects. It fails the preview. */
  readonly failure?: Pick<FixableError, "problem" | "fix"> | undefined;
  /** The API versions and kinds that its CustomResourceDefinitions add to the cluster. */
  readonly definedKinds?: readonly string[] | undefined;
}

/** Undefined for a resource as it has registered. */
export const insideOf = (resource: Pick<ResourceValidationArgs, "type">): Inside | undefined =>
  (resource as { readonly inside?: Inside }).inside;

/** Components that become Kubernetes objects, some of them only once the cluster exists. */
const bundle = /^kubernetes:(helm\.sh\/v\d:Chart|yaml(\/v2)?:Config|kustomize(\/v2)?:Directory)/;

export const isBundle = ({ type }: Pick<ResourceValidationArgs, "type">): boolean =>
  bundle.test(type);

/** The children of a component that the provider or the SDK has registered. */
export const registeredChildren = (
  urn: string,
  all: readonly ResourceValidationArgs[],
): readonly ResourceValidationArgs[] =>
  all.filter(({ type, opts }) => opts.parent === urn && type.startsWith("kubernetes:"));

/** The child that shows the arguments of a chart, a directory or YAML which registers without them. */
export const carrierOf = (
  urn: string,
  all: readonly ResourceValidationArgs[],
): ResourceValidationArgs | undefined =>
  all.find(({ type, opts }) => type === resourceType.unregisteredObjects && opts.parent === urn);
