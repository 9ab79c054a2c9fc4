import * as pulumi from "@pulumi/pulumi";
import { handOver } from "./handOver";

/** A secret of the stack's configuration, by its whole key. A blank one is missing. A run that only hands over the settings lacks none, and gets none. */
export function storedSecret(key: string): pulumi.Output<string> | undefined {
  if (handOver() !== undefined) return pulumi.secret(new Promise<string>(() => undefined));
  const value = pulumi.runtime.getConfig(key);
  return value?.trim() ? pulumi.secret(value) : undefined;
}
