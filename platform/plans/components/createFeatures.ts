// @lazyImports
import { createHmac } from "node:crypto";
import { existsSync } from "node:fs";
import path from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { goesOnAfterFindings } from "../../../config/run/repairRun";
import { restoresEnforcement } from "../../../config/run/restoreRun";
import { exportedResources } from "../../../base/pulumi/stackState";
import { enforcesInReserved } from "../deployedAdmission";
import { featureFile } from "../featureFile";
import type { PlannedFeature } from "../../../config/model/plans/plan";
import { warn } from "../../../config/problems/wording";
import type { Settings } from "../../../config/sections/settings";
import type { FeatureComponent, FeatureContext } from "./context";
import { FeatureResources } from "./featureResources";

interface FeaturesArgs {
  readonly settings: Settings;
  readonly secrets: { readonly features: FeatureContext["secrets"] };
  /** A secret that outlives every feature. Each gets another one that is derived from it. */
  readonly seed: pulumi.Output<string>;
  readonly keys: FeatureContext["keys"];
  /** The folder that contains `features`. If it has none, as in a project that installs the package, hybrid's own. */
  readonly directory?: string;
  /** The features wait for it, unless their plan has `precedesServices` or `isIndependentOfVault`. */
  readonly vault?: pulumi.Resource;
  /** Components by their namespace. A feature with objects there is created after them. */
  readonly namespaceOwners?: Readonly<Record<string, pulumi.Resource | undefined>>;
}

export interface EnabledFeatures {
  readonly components: readonly FeatureResources[];
  /** By the key of its section, the stack output of each feature that has one. */
  readonly outputs: Readonly<Record<string, pulumi.Inputs>>;
}

interface FeaturesOptions {
  readonly provider: pulumi.ProviderResource;
  readonly dependsOn: readonly pulumi.Resource[];
}

/** Components of features, by their keys. */
type Created = ReadonlyMap<string, FeatureResources>;

/** A repair or an upgrade starts no enforcement: it could refuse what Flux creates again. `hybrid up` checks that first. */
function withPlanOfRun(feature: PlannedFeature): PlannedFeature {
  const { key, plan } = feature;
  if (plan.beforeEnforcement === undefined || !goesOnAfterFindings()) return feature;
  if (restoresEnforcement(pulumi.getStack()) || enforcesInReserved(exportedResources()))
    return feature;
  void warn(
    `hybrid:${key}: only warns in 'default' and the other reserved namespaces, until the next 'hybrid up' has checked their objects`,
  );
  return { ...feature, plan: { ...plan, ...plan.beforeEnforcement } };
}

/** @param needed the components of the features that it needs or follows */
function createFeature(
  planned: PlannedFeature,
  needed: Created,
  { settings, secrets, seed: root, keys, directory, vault, namespaceOwners = {} }: FeaturesArgs,
  opts: FeaturesOptions,
): FeatureResources {
  const feature = withPlanOfRun(planned);
  const { key, plan } = feature;
  const sources = directory && existsSync(path.join(directory, "features")) ? directory : undefined;
  const component = featureFile(key, "component", sources) as FeatureComponent | undefined;
  const seed = root.apply((text) => createHmac("sha256", text).update(key).digest("hex"));
  const offered = [...needed.values()].flatMap(({ sharedSecrets }) => sharedSecrets);
  const owners = new Set(
    plan.objects?.flatMap(({ metadata }) => namespaceOwners[metadata.namespace ?? ""] ?? []),
  );
  const waitsForVault = vault !== undefined && !plan.precedesServices && !plan.isIndependentOfVault;
  const ofNeeded = [...needed].flatMap(([neededKey, { releases, neededBy }]) =>
    plan.follows?.includes(neededKey) ? releases : neededBy(...(plan.namespaces ?? [])),
  );
  return new FeatureResources(
    `${settings.cluster.name}-${key}`,
    { feature, component, settings, secrets: secrets.features, seed, keys, offered },
    {
      ...opts,
      dependsOn: [...opts.dependsOn, ...(waitsForVault ? [vault] : []), ...ofNeeded, ...owners],
    },
  );
}

/** Creates the features with `precedesServices`. */
export const createFirstFeatures = (args: FeaturesArgs, opts: FeaturesOptions): Created =>
  new Map(
    (args.settings.features ?? [])
      .filter(({ plan }) => plan.precedesServices)
      .map((feature) => [feature.key, createFeature(feature, new Map(), args, opts)]),
  );

export const prerequisitesOf = (features: Created): readonly pulumi.Resource[] =>
  [...features.values()].flatMap(({ prerequisites }) => prerequisites);

/**
 * Creates the component of each enabled feature, after those of the features that it needs.
 *
 * @param first the result of `createFirstFeatures`, if other components wait for them too
 */
export function createFeatures(
  args: FeaturesArgs,
  opts: FeaturesOptions,
  first: Created = createFirstFeatures(args, opts),
): EnabledFeatures {
  const afterFirst = { ...opts, dependsOn: [...opts.dependsOn, ...prerequisitesOf(first)] };
  const created = new Map<string, FeatureResources>();
  for (const feature of args.settings.features ?? []) {
    const { key, needs = [] } = feature;
    const needed = new Map([...created].filter(([createdKey]) => needs.includes(createdKey)));
    created.set(key, first.get(key) ?? createFeature(feature, needed, args, afterFirst));
  }
  const outputs = [...created]
    .map(([key, component]) => [key, component.outputs] as const)
    .filter(([, values]) => Object.keys(values).length > 0);
  return { components: [...created.values()], outputs: Object.fromEntries(outputs) };
}
