// @lazyImports
import { createHmac } from "node:crypto";
import { existsSync } from "node:fs";
import path from "node:path";
import type * as pulumi from "@pulumi/pulumi";
import { featureFile } from "../../config/model/features/featureFile";
import type { Settings } from "../../config/sections/settings";
import type { FeatureComponent, FeatureContext } from "./context";
import { FeatureResources } from "./featureResources";

export interface FeaturesArgs {
  readonly settings: Settings;
  readonly secrets: { readonly features?: FeatureContext["secrets"] };
  /** A secret that outlives every feature. Each gets another one that is derived from it. */
  readonly seed?: pulumi.Output<string> | undefined;
  readonly keys?: FeatureContext["keys"];
  /** The folder that contains `features`. If it has none, as in a project that installs the package, hybrid's own. */
  readonly directory?: string;
  /** Components by their namespace. A feature with objects there is created after them. */
  readonly namespaceOwners?: Readonly<Record<string, pulumi.Resource | undefined>>;
}

export interface EnabledFeatures {
  readonly components: readonly FeatureResources[];
  /** By the key of its section, the stack output of each feature that has one. */
  readonly outputs: Readonly<Record<string, pulumi.Inputs>>;
}

/** Creates the component of each enabled feature, after those of the features that it needs. */
export function createFeatures(
  { settings, secrets, seed: root, keys, directory, namespaceOwners = {} }: FeaturesArgs,
  opts: {
    readonly provider: pulumi.ProviderResource;
    readonly dependsOn: readonly pulumi.Resource[];
  },
): EnabledFeatures {
  const sources = directory && existsSync(path.join(directory, "features")) ? directory : undefined;
  const created = new Map<string, FeatureResources>();
  for (const feature of settings.features ?? []) {
    const { key, needs = [] } = feature;
    const component = featureFile(key, "component", sources) as FeatureComponent | undefined;
    const needed = needs.flatMap((other) => created.get(other) ?? []);
    const seed = root?.apply((text) => createHmac("sha256", text).update(key).digest("hex"));
    const offered = needed.flatMap(({ sharedSecrets }) => sharedSecrets);
    const owners = new Set(
      feature.plan.objects?.flatMap(
        ({ metadata }) => namespaceOwners[metadata.namespace ?? ""] ?? [],
      ),
    );
    created.set(
      key,
      new FeatureResources(
        `${settings.cluster.name}-${key}`,
        { feature, component, settings, secrets: secrets.features ?? {}, seed, keys, offered },
        {
          ...opts,
          dependsOn: [...opts.dependsOn, ...needed.flatMap((one) => one.neededBy()), ...owners],
        },
      ),
    );
  }
  const outputs = [...created]
    .map(([key, component]) => [key, component.outputs] as const)
    .filter(([, values]) => Object.keys(values).length > 0);
  return { components: [...created.values()], outputs: Object.fromEntries(outputs) };
}
