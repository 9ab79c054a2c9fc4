import * as pulumi from "@pulumi/pulumi";
import * as random from "@pulumi/random";
import { configHashKey, openDigest } from "../../../components/shared/workloads/configHash";
import type { FeatureContext } from "./context";

/** A pod annotation that changes with a secret. Its salt keeps a short secret from being guessed. */
export function digestAnnotation(
  { name, opts }: Pick<FeatureContext, "name" | "opts">,
  secret: pulumi.Output<string>,
): pulumi.Inputs {
  const salt = new random.RandomPassword(`${name}-digest-salt`, { length: 32 }, opts).result;
  return { [configHashKey]: openDigest(pulumi.concat(salt, secret)) };
}
