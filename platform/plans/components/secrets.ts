import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import * as random from "@pulumi/random";
import type { SharedSecret } from "./context";

interface Owner {
  readonly name: string;
  readonly opts: pulumi.CustomResourceOptions;
}

/** Creates a Secret of a feature. Its resource has the name of the Secret after that of the feature. */
export const createSecret = (
  { name, opts }: Owner,
  metadata: Pick<SharedSecret, "name" | "namespace">,
  stringData: SharedSecret["stringData"],
): k8s.core.v1.Secret =>
  new k8s.core.v1.Secret(`${name}-${metadata.name}`, { metadata, stringData }, opts);

/** Generates a password of letters and digits, so a URL needs no escapes. It is lost when the feature is switched off. */
export const generatePassword = (
  { name, opts }: Owner,
  noun: string,
  length: number,
): pulumi.Output<string> =>
  pulumi.secret(
    new random.RandomPassword(`${name}-${noun}`, { length, special: false }, opts).result,
  );
