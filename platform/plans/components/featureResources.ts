import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { ChartValues } from "../../../catalog/values";
import { mergeValues } from "../../../base/values";
import { featureType, keptText } from "../../../config/deployed/state/features";
import type { Branch, PlannedFeature, PlannedSecret } from "../../../config/model/plans/plan";
import type { PlannedObject } from "../../../base/kubernetes/object";
import { namespacesOf, qualifiedName } from "../../../config/model/plans/planObjects";
import { type Json, valueAt } from "../../../base/json";
import { routeObject } from "./routeObject";
import { awaitRollouts } from "../../../components/shared/helm/chartRollout";
import { installChart, withHelmValues } from "../../../components/shared/helm/charts";
import type { FeatureComponent, FeatureContext, SharedSecret } from "./context";
import { PlannedResource } from "../../../components/shared/kubernetes/plannedResource";

export interface FeatureResourcesArgs extends Pick<
  FeatureContext,
  "settings" | "secrets" | "seed" | "keys"
> {
  readonly feature: PlannedFeature;
  /** The default export of the feature's `component.ts`, if it has one. */
  readonly component: FeatureComponent | undefined;
  /** Of the features that it follows. */
  readonly offered?: readonly SharedSecret[];
}

function createPlannedSecret(
  { keys, type, ...metadata }: PlannedSecret,
  { name, secrets, opts }: FeatureContext,
): k8s.core.v1.Secret {
  const entries = Object.entries(keys).map(([key, secret]) => {
    const value = secrets[secret];
    if (value !== undefined) return [key, value] as const;
    throw new pulumi.RunError(
      `Secret ${qualifiedName(metadata)}: needs hybrid:${secret}, which no enabled feature declares. ` +
        "Fix: add it to 'secrets' of the feature",
    );
  });
  return new k8s.core.v1.Secret(
    `${name}-${qualifiedName(metadata)}`,
    { metadata, ...(type !== undefined && { type }), stringData: Object.fromEntries(entries) },
    opts,
  );
}

/** A release as a resource of another feature. */
const aliasIn = (key: string, cluster: string, release: string): pulumi.Alias => ({
  name: `${cluster}-${key}-${release}`,
  parent: pulumi.createUrn(`${cluster}-${key}`, featureType(key)),
});

const branchOf = (
  { kind, metadata }: PlannedObject,
  branches: readonly Branch[] = [],
): Branch | undefined =>
  branches.find(({ objects }) =>
    objects.some((object) => object.kind === kind && object.name === metadata.name),
  );

function annotated(object: PlannedObject, annotations: pulumi.Inputs | undefined): PlannedObject {
  if (annotations === undefined) return object;
  const merged = (spec: ChartValues): PlannedObject =>
    mergeValues(object, { spec }) as PlannedObject;
  if (object.apiVersion === "apps/v1") return merged({ template: { metadata: { annotations } } });
  const isOperated = valueAt(object as Json, "spec", "podMetadata") !== undefined;
  return isOperated ? merged({ podMetadata: { annotations } }) : object;
}

/**
 * The resources of one enabled feature. None is protected, so one run can switch the feature off. Those with
 * data are retained instead.
 */
export class FeatureResources extends pulumi.ComponentResource {
  /** The value of the feature's stack output. */
  public readonly outputs: pulumi.Inputs;
  public readonly sharedSecrets: readonly SharedSecret[];
  /** What a user of the feature with these namespaces waits for. Without one: what all users wait for. */
  public readonly neededBy: (...namespaces: readonly string[]) => readonly pulumi.Resource[];
  /** What depends on these is created after the `prerequisites` of the plan. */
  public readonly prerequisites: readonly pulumi.Resource[];
  /** What depends on these is created after the `releases` of the plan. */
  public readonly releases: readonly pulumi.Resource[];

  public constructor(
    name: string,
    { feature, component, settings, secrets, seed, keys, offered = [] }: FeatureResourcesArgs,
    opts: Omit<pulumi.ComponentResourceOptions, "dependsOn"> & {
      readonly dependsOn: pulumi.Resource[];
    },
  ) {
    const { key, title, own, plan, received: requests = [] } = feature;
    super(featureType(key), name, { title }, opts);

    // Each step depends on the one before it, so Pulumi deletes them in reverse order.
    let dependsOn: pulumi.Resource[] = [...opts.dependsOn];
    const child = (): FeatureContext["opts"] => ({ parent: this, dependsOn });
    const append = (...created: readonly pulumi.Resource[]): void => {
      if (created.length > 0) dependsOn = [...created];
    };
    const branchEnds = new Map<Branch, pulumi.Resource[]>();
    const createInOrder = (objects: readonly PlannedObject[] = []): void => {
      for (const object of objects) {
        const branch = branchOf(object, plan.branches);
        const previous = (branch && branchEnds.get(branch)) ?? dependsOn;
        const resource = new PlannedResource(name, object, { parent: this, dependsOn: previous });
        if (branch === undefined) append(resource);
        else branchEnds.set(branch, [resource]);
      }
    };
    const endsFor = (namespaces: readonly string[]): pulumi.Resource[] =>
      [...branchEnds].flatMap(([{ onlyFor }, end]) =>
        onlyFor === undefined || namespaces.includes(onlyFor) ? end : [],
      );

    createInOrder(namespacesOf(plan));
    const context: FeatureContext = {
      name,
      own,
      settings,
      requests,
      secrets,
      seed,
      keys,
      opts: child(),
    };
    const {
      dependencies = [],
      outputs,
      sharedSecrets = [],
      podAnnotations,
    } = component?.(context) ?? {};
    const created = (plan.secrets ?? []).map((secret) => createPlannedSecret(secret, context));
    for (const { stringData, ...metadata } of offered) {
      if (!plan.namespaces?.includes(metadata.namespace)) continue;
      const id = `${name}-${qualifiedName(metadata)}`;
      created.push(new k8s.core.v1.Secret(id, { metadata, stringData }, context.opts));
    }
    // A resource of `component.ts` need not depend on the namespaces.
    append(...dependsOn, ...dependencies, ...created);
    createInOrder(plan.prerequisites);
    this.prerequisites = dependsOn;
    for (const { chart, values, sharedWith } of plan.releases ?? []) {
      const release = installChart(`${name}-${chart.release}`, chart, values, {
        ...child(),
        protect: false,
        aliases:
          sharedWith === undefined
            ? []
            : [aliasIn(sharedWith, settings.cluster.name, chart.release)],
        transformations: [withHelmValues(settings.helmValues, [chart])],
      });
      const overrides = settings.helmValues[chart.name];
      append(release, ...awaitRollouts(name, { release, chart, values, overrides }, child()));
    }
    this.releases = dependsOn;
    createInOrder(
      plan.objects?.map((object) => annotated(object, podAnnotations?.[object.metadata.name])),
    );
    append(...dependsOn, ...endsFor([]));
    createInOrder(plan.routes?.map((route) => routeObject(route, settings)));

    const hasSingleUsers = plan.branches?.some(({ onlyFor }) => onlyFor !== undefined) === true;
    this.neededBy = (...namespaces) =>
      hasSingleUsers ? [...dependsOn, ...endsFor(namespaces)] : [this];
    this.sharedSecrets = sharedSecrets;
    this.outputs = { ...plan.outputs, ...outputs };
    this.registerOutputs({
      kept: keptText(plan),
      ...(plan.keptParts && { keptParts: plan.keptParts }),
    });
  }
}
