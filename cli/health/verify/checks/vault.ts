import { isReady } from "../../../../components/shared/kubernetes/readiness";
import {
  externalSecretsApi,
  externalSecretSpec,
  generatorsApi,
  passwordSpec,
  pushSecretsApi,
  pushSecretSpec,
  secretStoreNames,
} from "../../../../components/vault/secrets/serviceSecret";
import { servicesMountOf } from "../../../../components/vault/external";
import type { Secret } from "../../../../base/kubernetes/kinds/builtIn";
import { hasComponent } from "../../../../config/model/cluster/createdComponents";
import { conditionOf } from "../../../stack/cluster/objects";
import { ok } from "../../checks/check";
import type { ClusterCheck } from "../check";
import { failed, notChecked } from "../diagnosis";

/** External Secrets may not delete entries, so all runs use one. The name of an application has no dot. */
const entry = "hybrid.verify";
const key = "value";

const noVault = {
  cause: "Vault is sealed, has no leader, or is not configured yet",
  fix: "docs/runbooks/vault.md",
};
const noExternalVault = {
  cause: "the external OpenBao is unreachable, sealed, or not configured for this cluster",
  fix: "docs/applications/secrets.md#an-external-openbao",
};
const noOperator = {
  cause: "External Secrets does not run",
  fix: "kubectl --namespace external-secrets get pods",
};

/** The objects are those of a generated key of the model API. */
export const vault: ClusterCheck = {
  title: "reading a secret from Vault",
  lacking: (settings) =>
    hasComponent(settings, "Vault") ? undefined : ["vault", "the program creates no Vault"],
  run: async ({ sandbox, settings }) => {
    for (const name of Object.values(secretStoreNames)) {
      const store = await sandbox.get(`/apis/${externalSecretsApi}/clustersecretstores/${name}`);
      if (store === undefined)
        return [notChecked(name, "the cluster has no such ClusterSecretStore", "hybrid up")];
    }
    const metadata = { name: entry };
    await sandbox.add("passwords", {
      apiVersion: generatorsApi,
      kind: "Password",
      metadata,
      spec: passwordSpec(key),
    });
    const { refresh, external } = settings.vault;
    const steps = [
      {
        verb: "written",
        apiVersion: pushSecretsApi,
        kind: "PushSecret",
        spec: pushSecretSpec(entry, key),
      },
      {
        verb: "read",
        apiVersion: externalSecretsApi,
        kind: "ExternalSecret",
        spec: externalSecretSpec({
          service: entry,
          namespace: sandbox.name,
          secretClass: "apiKey",
          refresh,
        }),
      },
    ];
    for (const { verb, ...object } of steps) {
      const resource = `${object.kind.toLowerCase()}s`;
      await sandbox.add(resource, { ...object, metadata });
      const last = await sandbox.until(
        () => sandbox.get(sandbox.path(object.apiVersion, `${resource}/${entry}`)),
        isReady,
      );
      if (isReady(last)) continue;
      // The condition has a general text, and the event the response of Vault.
      const reason =
        (await sandbox.warningOf(object.kind, entry)) ||
        (conditionOf(last, "Ready")?.message ?? "");
      const seen = `cannot be ${verb}: ${reason || `no status after ${sandbox.timeoutSeconds} s`}`;
      if (reason === "") return [failed(entry, seen, noOperator)];
      return [failed(entry, seen, external ? noExternalVault : noVault)];
    }
    const secret: Secret | undefined = await sandbox.get(sandbox.path("v1", `secrets/${entry}`));
    if (secret?.data?.[key]) {
      return [ok(entry, "a generated entry of Vault arrives as a Secret")];
    }
    const fix = `delete the entry ${servicesMountOf(settings.vault)}/${entry} in Vault, with its metadata`;
    return [
      failed(entry, `the Secret has no key '${key}'`, {
        cause: "the entry was changed by hand",
        fix,
      }),
    ];
  },
};
