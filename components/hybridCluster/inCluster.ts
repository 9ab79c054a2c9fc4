import type * as pulumi from "@pulumi/pulumi";
import { type BackupSecretKey, backupSecretKeys } from "../../config/names/coreSecrets";
import { editFix } from "../../config/problems/fix";
import { throwProblems } from "../../config/problems/inCode";
import { orRefuse } from "../../config/problems/refusal";
import { requireArguments } from "../shared/run/arguments";
import { guardComponent, compositionOf } from "../shared/run/composition";
import type { HybridCluster } from ".";
import { componentOptions } from "./options";

/** The arguments of a component that takes everything from its cluster. */
export interface InCluster {
  /** Gives the settings, the secrets and the provider. */
  readonly cluster: HybridCluster;
  /** What its resources wait for, besides `platform` of the cluster. */
  readonly dependsOn?: readonly pulumi.Resource[];
}

/** The keys of the bucket, if a component has one. */
export const backupKeysOf = (
  cluster: HybridCluster,
  bucket: unknown,
): Readonly<Record<BackupSecretKey, pulumi.Output<string>>> | undefined =>
  bucket === undefined ? undefined : cluster.secrets(backupSecretKeys);

/** A setting without which a component has nothing to do. */
export function requireSetting<Value>(path: string, value: Value | undefined, type: string): Value {
  const problem = { path, message: `is missing, expected it for ${type}` };
  throwProblems(
    value === undefined ? [{ ...problem, ...editFix(`add it, or remove ${type}`) }] : [],
  );
  return value as Value;
}

/** @throws RunError without that argument. It refuses the run, also if the program catches it */
export const clusterOf = (type: string, args: InCluster): HybridCluster =>
  orRefuse(() => {
    requireArguments(type, args, ["cluster"]);
    return args.cluster;
  });

/**
 * Tells the guard of a cluster about one of its components.
 *
 * @returns its options, with the cluster's provider and `helmValues`. They wait for the guard
 */
export function joinCluster(
  component: Readonly<Record<"type" | "name", string>>,
  { settings, kubernetes }: HybridCluster,
  opts: pulumi.ComponentResourceOptions | undefined,
): pulumi.ComponentResourceOptions {
  guardComponent(component, settings);
  return componentOptions({ provider: kubernetes, ...opts }, settings.helmValues);
}

/** What the resources of a component wait for. */
export const dependenciesOf = ({
  cluster,
  dependsOn = [],
}: InCluster): readonly pulumi.Resource[] => [...cluster.platform, ...dependsOn];

/** What each operator waits for. Admission checks the operator's objects until its policies skip them. */
export const admissionPoliciesOf = ({ settings }: HybridCluster): readonly pulumi.Resource[] =>
  compositionOf(settings).prerequisites?.() ?? [];

/** What the resources of a component with an operator wait for. */
export const dependenciesOfOperator = (args: InCluster): readonly pulumi.Resource[] => [
  ...dependenciesOf(args),
  ...admissionPoliciesOf(args.cluster),
];
