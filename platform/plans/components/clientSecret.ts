import * as pulumi from "@pulumi/pulumi";
import type { CoreLogin } from "../../../config/model/plans/coreLogin";
import type { SharedSecret } from "./context";

/** The client secret of a service of the core, from the Secrets that the features share. */
export function clientSecretIn(
  shared: readonly SharedSecret[],
  namespace: string,
  { secret: { name, key } }: CoreLogin,
): pulumi.Output<string> {
  const found = shared.find((secret) => secret.namespace === namespace && secret.name === name);
  const value = found?.stringData[key];
  if (value !== undefined) return pulumi.secret(value);
  throw new Error(`hybrid:login has generated no client secret for ${namespace}`);
}
