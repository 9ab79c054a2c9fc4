import * as pulumi from "@pulumi/pulumi";

/** Version of the provider plugin that these types describe. The engine requires exactly this version. */
// renovate: datasource=github-releases depName=pulumiverse/pulumi-talos
export const version = "0.8.1";

const plugin = { version, pluginDownloadURL: "github://api.github.com/pulumiverse" };

/** Adds the plugin and the secret outputs to the options of a resource. */
export function resourceOptions(
  opts: pulumi.CustomResourceOptions | undefined,
  additionalSecretOutputs: string[] = [],
): pulumi.CustomResourceOptions {
  return pulumi.mergeOptions(pulumi.mergeOptions(plugin, opts), { additionalSecretOutputs });
}

/** Adds the plugin to the options of a function call. */
export function invokeOptions<T extends pulumi.InvokeOptions>(opts: T | undefined): T {
  return { ...plugin, ...opts } as T;
}

/**
 * Checks the required inputs of a resource before it is registered.
 *
 * @throws Error that names the first missing property.
 */
export function requireInputs<T extends object>(
  args: T | undefined,
  opts: pulumi.CustomResourceOptions | undefined,
  required: readonly (keyof T & string)[],
): void {
  // A resource that is looked up by its URN has no inputs.
  if (opts?.urn !== undefined) return;
  for (const property of required) {
    if (args?.[property] === undefined) throw new Error(`Missing required property '${property}'`);
  }
}

/** Marks a value as secret, unless it is undefined. */
export function secretInput<T>(
  value: pulumi.Input<T> | undefined,
): pulumi.Output<pulumi.Unwrap<T>> | undefined {
  return value === undefined ? undefined : pulumi.secret(value);
}
