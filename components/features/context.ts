import type * as pulumi from "@pulumi/pulumi";
import type { Settings } from "../../config/schema";

/** The argument of the function in a feature's `component.ts`. */
export interface FeatureContext<Own = unknown> {
  /** The name of the feature's component, and the prefix of the names of its resources. */
  readonly name: string;
  /** The validated section of the feature. */
  readonly own: Own;
  readonly settings: Settings;
  /** The secrets that enabled features declare, by key. */
  readonly secrets: Readonly<Record<string, pulumi.Output<string>>>;
  /** Options of a resource of the feature: it is created after the namespaces of the plan. */
  readonly opts: { readonly parent: pulumi.Resource; readonly dependsOn: pulumi.Resource[] };
}

export interface FeatureAdditions {
  /** Resources that the prerequisites, releases and objects of the plan wait for. */
  readonly dependencies?: readonly pulumi.Resource[];
  /** Added to the stack output of the feature. */
  readonly outputs?: pulumi.Inputs;
}

/** The default export of `component.ts`. It creates what a plan cannot state, such as a generated key. */
export type FeatureComponent<Own = unknown> = (context: FeatureContext<Own>) => FeatureAdditions;
