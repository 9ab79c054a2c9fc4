import * as pulumi from "@pulumi/pulumi";
import type { PersistentAuth } from "../../components/hybridCluster/persistentAuth";
import type { HybridCluster } from "../../components/hybridCluster";
import type { Settings } from "../../config/sections/settings";
import { Earlier } from "./platform/recordings";

interface Parts {
  readonly settings: Settings;
  readonly auth?: Partial<PersistentAuth>;
  readonly nodes?: readonly { readonly name: string; readonly address: pulumi.Output<string> }[];
  /** In place of the default values, which all contain "confidential". */
  readonly secrets?: Readonly<Record<string, string | undefined>>;
}

const bucketKeys: Readonly<Record<string, string>> = {
  backupAccessKeyId: "confidential-id",
  backupSecretKey: "confidential-secret",
};

/** What a component reads of its cluster, without the cluster's resources. Its platform is the resource `earlier`. */
export function standInCluster(
  { secrets = {}, ...parts }: Parts,
  opts: pulumi.ComponentResourceOptions,
): HybridCluster {
  const valueOf = (key: string): pulumi.Output<string> =>
    pulumi.secret(secrets[key] ?? bucketKeys[key] ?? `confidential-${key}`);
  const earlier = new Earlier(opts);
  return {
    ...parts,
    network: { podNetwork: [earlier] },
    certManager: earlier,
    platform: [earlier],
    secrets: (keys: readonly string[]) =>
      Object.fromEntries(keys.map((key) => [key, valueOf(key)])),
  } as unknown as HybridCluster;
}
