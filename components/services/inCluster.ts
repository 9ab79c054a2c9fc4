import * as pulumi from "@pulumi/pulumi";
import { editFix } from "../../config/problems/fix";
import { orRefuse } from "../../config/problems/refusal";
import type { Settings } from "../../config/sections/settings";
import { type BackupSecretKey, backupSecretKeys } from "../../config/base/secrets/coreSecrets";
import { lateValues, throwProblems } from "../../config/settingsInCode";
import { isPlainObject } from "../../config/base/values";
import { componentOptions } from "../cluster/defaults";
import { type Dependencies, dependenciesOf } from "../run/dependencies";
import { guardSection } from "../guards/changeGuard";
import type { HybridCluster } from "../hybridCluster";
import { copyProblems } from "../../config/copiedSettings";

/** The arguments of a component that takes everything from its cluster. */
export interface InCluster extends Dependencies {
  /** Gives the settings, the secrets, the provider and the dependencies. */
  readonly cluster: HybridCluster;
}

/** Arguments whose secrets can also be plain texts or promises. */
export type WithInputs<Args> = {
  readonly [Key in keyof Args]: Key extends SecretArgument ? SecretInputs<Args[Key]> : Args[Key];
};

const secretArguments = ["auth", "backupKeys", "credentials", "secrets"] as const;
type SecretArgument = (typeof secretArguments)[number];

type SecretInputs<Value> =
  Value extends pulumi.OutputInstance<infer Plain>
    ? pulumi.Input<Plain>
    : Value extends ((...args: never) => unknown) | { readonly hex: unknown }
      ? Value
      : { readonly [Key in keyof Value]: SecretInputs<Value[Key]> };

function asSecrets(value: unknown): unknown {
  if (typeof value === "string" || value instanceof Promise) return pulumi.secret(value);
  if (Array.isArray(value)) return value.map(asSecrets);
  if (pulumi.Output.isInstance(value)) return value;
  if (!isPlainObject(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, member]) => [key, asSecrets(member)]));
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

interface Component<Args, Short> {
  readonly type: string;
  readonly name: string;
  /** Its arguments from those with a cluster. */
  readonly expand: (short: Short) => Args;
  /** What the guard of the cluster judges. */
  readonly section?: (args: Args) => Partial<Settings>;
}

/** The complete arguments and the options of a component in a cluster. It waits for the guard of that cluster. */
export const joinCluster = <
  Args extends Dependencies & { readonly settings: object },
  Short extends InCluster,
>(
  { type, name, expand, section }: Component<Args, Short>,
  inputs: WithInputs<Args> | Short,
  opts: pulumi.ComponentResourceOptions | undefined,
): readonly [Args, pulumi.ComponentResourceOptions] =>
  orRefuse(() => {
    const [args, completeOpts] =
      "cluster" in inputs
        ? fromCluster(inputs, expand(inputs), opts)
        : [withSecrets<Args>(inputs), componentOptions(opts)];
    const judged = section?.(args) ?? {};
    throwProblems(lateValues(judged, ["settings"]));
    throwProblems(copyProblems(args.settings, false));
    guardSection({ type, name }, args.settings, judged);
    return [args, completeOpts];
  });

/** Adds the cluster's platform to the dependencies, and its provider and its `helmValues` to the options. */
function fromCluster<Args extends Dependencies>(
  inputs: InCluster,
  expanded: Args,
  opts: pulumi.ComponentResourceOptions | undefined,
): readonly [Args, pulumi.ComponentResourceOptions] {
  const { platform, kubernetes, settings } = inputs.cluster;
  const dependsOn = [...platform, ...(expanded.dependsOn ?? []), ...dependenciesOf(inputs)];
  return [
    { ...expanded, dependsOn },
    componentOptions({ provider: kubernetes, ...opts }, settings.helmValues),
  ];
}

/** Turns the plain texts and promises among the secret arguments into secret Outputs. */
function withSecrets<Args>(inputs: WithInputs<Args>): Args {
  const entries = Object.entries<unknown>(inputs).map(([key, value]) => [
    key,
    secretArguments.includes(key as SecretArgument) ? asSecrets(value) : value,
  ]);
  return Object.fromEntries(entries) as Args;
}
