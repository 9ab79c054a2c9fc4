import * as pulumi from "@pulumi/pulumi";
import { registryLogin } from "../../catalog/registry";
import { App } from "../../platform/apps/components/app";
import type { JsonObject } from "../../base/json";
import { storedSecretKeys } from "../../platform/apps/model/storedSecrets";
import type { Settings } from "../../config/sections/settings";
import { backupServerFor } from "./backupServer";
import { record, unwrapSecret } from "./record";

/**
 * The Kubernetes objects of the components `App` and of their backup server, without the rest of the program.
 *
 * @param password the value of every secret, and the key of the repositories
 */
export async function recordApps(
  settings: Settings,
  password = "secret",
): Promise<readonly JsonObject[]> {
  const recorded = await record(
    (opts) => {
      const secret = pulumi.secret(password);
      const keys = [
        ...storedSecretKeys({ apps: settings.apps, features: [] }),
        registryLogin.passwordKey,
        registryLogin.hashKey,
      ];
      const configSecrets = Object.fromEntries(keys.map((key) => [key, secret]));
      const backupServer = backupServerFor(settings, opts, {
        key: password,
        accessKeyId: password,
        secretKey: password,
      });
      for (const app of settings.apps) {
        new App(app.name, { app, settings, configSecrets, backupServer }, opts);
      }
    },
    { outputs: () => ({ result: password }) },
  );
  return recorded
    .filter(({ type }) => type.startsWith("kubernetes:"))
    .map(({ inputs }) => JSON.parse(JSON.stringify(inputs), unwrapSecret) as JsonObject);
}
