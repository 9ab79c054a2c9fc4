import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { ChartValues } from "../../../catalog/values";
import { mergeValues } from "../../../base/values";
import { featureType, keptText } from "../../../config/deployed/state/features";
import type { PlannedFeature, PlannedSecret } from "../../../config/model/plans/plan";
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
  /** What an application that uses the feature waits for. Without a name: what all of them do. */
  public readonly neededBy: (app?: string) => readonly pulumi.Resource[];
  /** What depends on these is created after the `prerequisites` of the plan. */
  public readonly prerequisites: readonly pulumi.Resource[];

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
    const ofApps = new Map<string | undefined, pulumi.Resource[]>();
    const createInOrder = (objects: readonly PlannedObject[] = []): void => {
      for (const object of objects) {
        const app = plan.onlyFor?.find(
          ({ kind, name: own }) => kind === object.kind && own === object.metadata.name,
        )?.app;
        const options = { parent: this, dependsOn: ofApps.get(app) ?? dependsOn };
        const resource = new PlannedResource(name, object, options);
        if (app === undefined) append(resource);
        else ofApps.set(app, [resource]);
      }
    };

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
    createInOrder(
      plan.objects?.map((object) => annotated(object, podAnnotations?.[object.metadata.name])),
    );
    createInOrder(plan.routes?.map((route) => routeObject(route, settings)));

    this.neededBy = (app) =>
      ofApps.size === 0 ? [this] : [...dependsOn, ...(ofApps.get(app) ?? [])];
    this.sharedSecrets = sharedSecrets;
    this.outputs = { ...plan.outputs, ...outputs };
    this.registerOutputs({
      kept: keptText(plan),
      ...(plan.keptParts && { keptParts: plan.keptParts }),
    });
  }
}
