import * as pulumi from "@pulumi/pulumi";
import { MockMonitor } from "@pulumi/pulumi/runtime/mocks";
import { isExactVersion, noteUnpinned } from "../../../base/render/chartVersion";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { ClusterProvider } from "./clusterProvider";
import { mapInput } from "./inputs";
import { withUpdateAnnotations } from "./objectAnnotations";
import { providerComponents, showUnregisteredObjects } from "./unregisteredObjects";

const annotateChild: pulumi.ResourceTransform = (child) => {
  const props = withUpdateAnnotations(child);
  return props && { props, opts: child.opts };
};

/** Annotates the objects of the cluster. Objects of other providers do not change. */
export const annotateObjects: pulumi.ResourceTransformation = (resource) => {
  const { type, opts } = resource;
  // Options with an id or a URN read an existing object.
  const isManaged = type.startsWith("kubernetes:") && !opts.id && !opts.urn;
  if (!isManaged || ClusterProvider.of(opts) === undefined) return undefined;
  // Mocks reject transforms.
  if (providerComponents.test(type) && !(pulumi.runtime.getMonitor() instanceof MockMonitor)) {
    const transforms = [...(opts.transforms ?? []), annotateChild];
    return { props: resource.props, opts: { ...opts, transforms } };
  }
  const props = withUpdateAnnotations(resource);
  return props && { props, opts };
};

/** Keeps a version range for the policy pack, which sees only the version that the provider has resolved. */
const noteVersionRanges: pulumi.ResourceTransformation = ({ type, props, opts }) => {
  if (type !== resourceType.release || opts.id || opts.urn) return undefined;
  const release = props as Partial<Record<"version" | "description", pulumi.Input<string>>>;
  const description = mapInput(release.version, (version) =>
    isExactVersion(version)
      ? release.description
      : mapInput(release.description, (own) => noteUnpinned(version, own)),
  );
  return { props: { ...props, description }, opts };
};

const transformedStacks = new WeakSet<pulumi.Resource>();

/** Transforms the Kubernetes resources that the stack creates from now on, also those of the owner. */
export function transformKubernetesResources(): void {
  const stack = pulumi.runtime.getStackResource();
  if (stack === undefined || transformedStacks.has(stack)) return;
  transformedStacks.add(stack);
  // First, so that it sees only the transforms of the owner.
  pulumi.runtime.registerStackTransformation(showUnregisteredObjects);
  pulumi.runtime.registerStackTransformation(annotateObjects);
  pulumi.runtime.registerStackTransformation(noteVersionRanges);
}
