import type * as pulumi from "@pulumi/pulumi";
import type { FeatureRequest } from "../../../config/model/plans/plan";
import type { Settings } from "../../../config/sections/settings";
import type { DerivedKeys } from "../../../components/shared/keys/derivedKeys";

/** The argument of the function in a feature's `component.ts`. */
export interface FeatureContext<Own = unknown, Request = unknown> {
  /** The name of the feature's component, and the prefix of the names of its resources. */
  readonly name: string;
  /** The validated section of the feature. */
  readonly own: Own;
  readonly settings: Settings;
  /** What the other features ask of it. */
  readonly requests: readonly FeatureRequest<Request>[];
  /** The secrets that enabled features declare, by key. */
  readonly secrets: Readonly<Record<string, pulumi.Output<string>>>;
  /** Harbor derives its keys from it. Its own source is in the cluster, so new keys come from `keys`. */
  readonly seed: pulumi.Output<string>;
  /** They stay the same when the feature is switched off and on again. Its key is their purpose. */
  readonly keys: DerivedKeys;
  /** Options of a resource of the feature: it is created after the namespaces of the plan. */
  readonly opts: { readonly parent: pulumi.Resource; readonly dependsOn: pulumi.Resource[] };
}

/**
 * A Secret in the namespace of an application of the stack file, or of a feature that follows this one. The owner
 * of the namespace creates it before its pods.
 */
export interface SharedSecret {
  readonly namespace: string;
  readonly name: string;
  readonly stringData: Readonly<Record<string, pulumi.Input<string>>>;
}

export interface FeatureAdditions {
  readonly sharedSecrets?: readonly SharedSecret[];
  /** Resources that the prerequisites, releases and objects of the plan wait for. */
  readonly dependencies?: readonly pulumi.Resource[];
  /** By the name of a workload in `objects`, or of an object with `podMetadata`: annotations of its pods, such as `digestAnnotation`. */
  readonly podAnnotations?: Readonly<Record<string, pulumi.Inputs>>;
  /** Added to the stack output of the feature. */
  readonly outputs?: pulumi.Inputs;
}

/** The default export of `component.ts`. It creates what a plan cannot state, such as a generated key. */
export type FeatureComponent<Own = unknown, Request = unknown> = (
  context: FeatureContext<Own, Request>,
) => FeatureAdditions;
