import { createHash } from "node:crypto";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { ConfigMap } from "../../base/kubernetes/kinds/builtIn";
import { unsealKeyAnnotation } from "../../config/deployed/changes/unsealKey";
import type { Settings } from "../../config/sections/settings";
import { resourceHook } from "../shared/run/hooks";
import { ClusterProvider } from "../shared/kubernetes/clusterProvider";
import { configHashKey } from "../shared/workloads/configHash";
import { findObject } from "../shared/kubernetes/lostRequests";
import { flavors } from "./flavors";
import { vaultNamespace } from "./names";
import { restartOutdatedPods } from "./restart";
import { type VaultSettings, vaultValues } from "./values";
import { derivedFrom } from "../shared/kubernetes/encryptedInputs";

/** With key shares, and during a change of the seal, a restarted pod waits for a person. */
export const unsealsItself = ({ unseal, formerUnseal }: Settings["vault"]): boolean =>
  unseal.by !== "shamir" && formerUnseal === undefined;

type RolloutSettings = VaultSettings & Partial<Pick<Settings, "helmValues">>;

const recordName = "vault-rollout";

function digestOf(settings: RolloutSettings): string {
  const flavor = flavors[settings.vault.flavor];
  const release = [flavor.chart.version, vaultValues(settings), settings.helmValues?.[flavor.name]];
  return createHash("sha256").update(JSON.stringify(release)).digest("hex").slice(0, 16);
}

/** Hooks of the release. Undoing a failed change updates the release, but not the ConfigMap of `createRollout`. */
export function undoHooks(
  name: string,
  settings: RolloutSettings,
  opts: pulumi.CustomResourceOptions,
): pulumi.ResourceHookBinding {
  const provider = ClusterProvider.of(opts);
  if (provider === undefined || !unsealsItself(settings.vault)) return {};
  const path = `/api/v1/namespaces/${vaultNamespace}/configmaps/${recordName}`;
  const restart = resourceHook(`${name}-rollout-undo`, () =>
    provider.connect(async (api) => {
      const record: ConfigMap | undefined = await findObject(api, path);
      // Any other rollout must not hold back the initialization, without which new pods are never ready.
      if (record?.metadata?.annotations?.[configHashKey] === digestOf(settings))
        await restartOutdatedPods(api, flavors[settings.vault.flavor]);
    }),
  );
  return { afterUpdate: [restart] };
}

/**
 * Restarts the Vault pods after a change of their release. A rolling update of Kubernetes would not
 * restart the active pod last.
 *
 * An empty ConfigMap records the last complete rollout. The pods restart before it changes, so the next
 * run continues a rollout that failed or was interrupted.
 */
export function createRollout(
  name: string,
  settings: RolloutSettings,
  opts: pulumi.CustomResourceOptions,
): void {
  const provider = ClusterProvider.of(opts);
  if (provider === undefined || !unsealsItself(settings.vault)) return;
  const restart = resourceHook(`${name}-rollout`, () =>
    provider.connect((api) => restartOutdatedPods(api, flavors[settings.vault.flavor])),
  );
  const { by, keyNumber } = settings.vault.unseal;
  const overrides = settings.helmValues?.[flavors[settings.vault.flavor].name];
  const annotations = {
    [configHashKey]: derivedFrom(overrides, digestOf(settings)),
    ...(by === "static" && { [unsealKeyAnnotation]: String(keyNumber) }),
  };
  new k8s.core.v1.ConfigMap(
    `${name}-rollout`,
    { metadata: { name: recordName, namespace: vaultNamespace, annotations } },
    { ...opts, hooks: { beforeCreate: [restart], beforeUpdate: [restart] } },
  );
}
