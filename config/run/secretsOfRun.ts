import * as pulumi from "@pulumi/pulumi";

// The SDK declares no type for it.
const runtime = pulumi.runtime as unknown as { readonly isConfigSecret: (key: string) => boolean };

/** The decrypted text of each key of the configuration that is or contains a secret. */
export const secretsOfRun = (): Readonly<Record<string, string>> =>
  Object.fromEntries(
    Object.entries(pulumi.runtime.allConfig()).filter(([key]) => runtime.isConfigSecret(key)),
  );
