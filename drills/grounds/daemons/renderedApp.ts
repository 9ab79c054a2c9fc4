import * as pulumi from "@pulumi/pulumi";
import { App } from "../../../components/app";
import { registryCredentials } from "../../../components/apps/registry";
import { prepareVolumeBackups } from "../../../components/apps/volumeBackups";
import type { JsonObject } from "../../../config/json";
import { appSecretKeys } from "../../../config/planning/apps";
import type { Settings } from "../../../config/schema";
import { record, type Recorded, unwrapSecret } from "../../../tests/support/record";
import { hasKubernetesContent } from "../../../lab/kubernetes/apiObject";

/** Every secret of a drill. */
export const password = "drill";
export const bcryptHash = "$2a$10$abcdefghijklmnopqrstuuhotN0dRUYbHuX0nn8JfqHUUTf/JqE1e";

/** The inputs of the Kubernetes resources, with secrets in clear. */
export const objectsOf = (recorded: readonly Recorded[]): readonly JsonObject[] =>
  recorded
    .filter(({ type }) => hasKubernetesContent(type))
    .map(({ inputs }) => JSON.parse(JSON.stringify(inputs), unwrapSecret) as JsonObject);

/** The Kubernetes objects that the program creates for the applications and their backups, with secrets in clear. */
export async function renderApps(settings: Settings): Promise<readonly JsonObject[]> {
  const recorded = await record(
    (opts) => {
      const secret = pulumi.secret(password);
      const configSecrets = {
        ...Object.fromEntries(appSecretKeys(settings.apps).map((key) => [key, secret])),
        ...registryCredentials("login", settings, opts)?.configSecrets,
      };
      const backupSecrets = {
        password: secret,
        backupAccessKeyId: secret,
        backupSecretKey: secret,
      };
      prepareVolumeBackups(settings, backupSecrets, opts);
      for (const app of settings.apps) {
        new App(app.name, { app, settings, configSecrets, backupSecrets }, opts);
      }
    },
    { outputs: () => ({ result: password, bcryptHash }) },
  );
  return objectsOf(recorded);
}
