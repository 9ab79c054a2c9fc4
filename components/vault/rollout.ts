import { createHash } from "node:crypto";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { unsealKeyAnnotation } from "../../config/planning/unsealKey";
import type { Settings } from "../../config/schema";
import { resourceHook } from "../hooks";
import { ClusterProvider } from "../kubernetes/clusterProvider";
import { configHashKey } from "../platform/storageSecrets";
import { flavors } from "./flavors";
import { vaultNamespace } from "./names";
import { restartOutdatedPods } from "./restart";
import { type VaultSettings, vaultValues } from "./values";

/** With key shares, and during a change of the seal, a restarted pod waits for a person. */
export const unsealsItself = ({ unseal, formerUnseal }: Settings["vault"]): boolean =>
  unseal.by !== "shamir" && formerUnseal === undefined;

/**
 * Restarts the Vault pods after a change of their release. A rolling update of Kubernetes would not
 * restart the active pod last.
 *
 * An empty ConfigMap records the last complete rollout. The pods restart before it changes, so the next
 * run continues a rollout that failed or was interrupted.
 */
export function createRollout(
  name: string,
  settings: VaultSettings & Partial<Pick<Settings, "helmValues">>,
  opts: pulumi.CustomResourceOptions,
): void {
  const provider = ClusterProvider.of(opts);
  if (provider === undefined || !unsealsItself(settings.vault)) return;
  const flavor = flavors[settings.vault.flavor];
  const release = [flavor.chart.version, vaultValues(settings), settings.helmValues?.[flavor.name]];
  const digest = createHash("sha256").update(JSON.stringify(release)).digest("hex").slice(0, 16);
  const restart = resourceHook(`${name}-rollout`, () =>
    provider.connect((api) => restartOutdatedPods(api, flavor)),
  );
  const { by, keyNumber } = settings.vault.unseal;
  const annotations = {
    [configHashKey]: digest,
    ...(by === "static" && { [unsealKeyAnnotation]: String(keyNumber) }),
  };
  new k8s.core.v1.ConfigMap(
    `${name}-rollout`,
    { metadata: { name: "vault-rollout", namespace: vaultNamespace, annotations } },
    { ...opts, hooks: { beforeCreate: [restart], beforeUpdate: [restart] } },
  );
}
