import { createHash } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";

/**
 * Pod annotation with the hash of a Secret. It restarts the pods when the Secret changes, because they
 * read it only at their start.
 */
export const configHashKey = "hybrid.cluster/config-hash";

/** Public hash of a secret. The secret must have enough random bits to resist a brute-force search. */
export function openDigest(secret: pulumi.Output<string>): pulumi.Output<string> {
  return pulumi.unsecret(
    secret.apply((content) => createHash("sha256").update(content).digest("hex").slice(0, 32)),
  );
}
