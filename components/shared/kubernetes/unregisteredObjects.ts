import { existsSync } from "node:fs";
import path from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { hasEngine } from "../../../base/pulumi/run";
import { isPattern } from "../../../base/render/filePatterns";
import { mapInput } from "./inputs";

/** Components whose objects the provider registers. Only a transform of the engine reaches those. */
export const providerComponents = /^kubernetes:(helm\.sh\/v4|yaml\/v2|kustomize\/v2):/;

/** The arguments that decide on the objects, besides paths. */
const shownKeys = [
  ["version", "devel", "plainHttp", "dependencyUpdate", "skipCrds"],
  ["name", "namespace", "values", "valueYamlFiles"],
  ["yaml", "objs"],
].flat();

/** The provider starts in the program's directory, and the pack in its own. */
const withWholePaths = (input: unknown): unknown =>
  mapInput(input, (value) => {
    if (Array.isArray(value)) return value.map(withWholePaths);
    const isLocal = typeof value === "string" && (isPattern(value) || existsSync(value));
    return isLocal && !URL.canParse(value) ? path.resolve(value) : value;
  });

type Options = Readonly<Record<string, unknown>> | undefined;

/** The pack only needs to know that a login exists. */
const withoutLogin = (options: Options): Options =>
  options &&
  Object.fromEntries(
    Object.entries(options).map(([key, value]) => [key, key === "repo" ? value : Boolean(value)]),
  );

/** No public member tells whether an output is known. */
interface OutputInternals {
  readonly isKnown: Promise<boolean>;
  readonly promise: () => Promise<unknown>;
}

async function hasObjects(component: pulumi.Resource): Promise<boolean> {
  const { resources } = component as unknown as { readonly resources?: OutputInternals };
  return (await resources?.isKnown) === true && Array.isArray(await resources?.promise());
}

/**
 * The policy pack gets no arguments of a `helm.v4.Chart`, a `kustomize.v2.Directory` or a component of `yaml.v2`, and
 * none of their objects until the cluster exists. So in such a preview, a child of the component carries the arguments.
 * No update creates that child.
 */
export const showUnregisteredObjects: pulumi.ResourceTransformation = (declared) => {
  const { resource, type, name, props, opts } = declared;
  if (!providerComponents.test(type) || opts.urn) return undefined;
  const isPreview = pulumi.runtime.isDryRun() && hasEngine();
  if (!isPreview) return undefined;
  const inputs = {
    ...Object.fromEntries(shownKeys.map((key) => [key, props[key] as unknown])),
    ...Object.fromEntries(
      ["directory", "file", "files"].map((key) => [key, withWholePaths(props[key])]),
    ),
    chart: props["repositoryOpts"] ? (props["chart"] as unknown) : withWholePaths(props["chart"]),
    repositoryOpts: mapInput(props["repositoryOpts"] as pulumi.Input<Options>, withoutLogin),
    postRenderer: props["postRenderer"] === undefined ? undefined : true,
    transformations: opts.transforms?.length ? true : undefined,
  };
  // The constructor of the component has not set its outputs yet.
  Promise.resolve()
    .then(async () => {
      if (await hasObjects(resource)) return undefined;
      const child = { parent: resource };
      return new pulumi.ComponentResource(resourceType.unregisteredObjects, name, inputs, child);
    })
    // The SDK reports a failed registration of the component.
    .catch(() => undefined);
  return undefined;
};
