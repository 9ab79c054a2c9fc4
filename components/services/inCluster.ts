import type * as pulumi from "@pulumi/pulumi";
import { editFix } from "../../config/problems/fix";
import { orRefuse } from "../../config/problems/refusal";
import { type BackupSecretKey, backupSecretKeys } from "../../config/base/secrets/coreSecrets";
import { throwProblems } from "../../config/settingsInCode";
import { componentOptions } from "../cluster/defaults";
import { guardComponent } from "../guards/changeGuard";
import type { HybridCluster } from "../hybridCluster";
import { requireArguments } from "../run/arguments";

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

interface Component<Needs> {
  readonly type: string;
  readonly name: string;
  /** Reads what it needs of the cluster. An error refuses the run, also if the program catches it. */
  readonly read: (cluster: HybridCluster) => Needs;
}

interface Joined<Needs> {
  readonly needs: Needs;
  /** Those of the arguments, after the cluster's platform. */
  readonly dependsOn: readonly pulumi.Resource[];
  /** With the cluster's provider and its `helmValues`. They wait for the guard of the cluster. */
  readonly opts: pulumi.ComponentResourceOptions;
}

/** Tells the guard of a cluster about one of its components. */
export const joinCluster = <Needs>(
  { type, name, read }: Component<Needs>,
  args: InCluster,
  opts: pulumi.ComponentResourceOptions | undefined,
): Joined<Needs> =>
  orRefuse(() => {
    requireArguments(type, args, ["cluster"]);
    const { cluster, dependsOn = [] } = args;
    const needs = read(cluster);
    guardComponent({ type, name }, cluster.settings);
    return {
      needs,
      dependsOn: [...cluster.platform, ...dependsOn],
      opts: componentOptions(
        { provider: cluster.kubernetes, ...opts },
        cluster.settings.helmValues,
      ),
    };
  });
