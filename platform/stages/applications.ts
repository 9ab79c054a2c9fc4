// @lazyImports
import * as pulumi from "@pulumi/pulumi";
import { compositionOf } from "../../components/shared/run/composition";
import { smtpPasswordKey } from "../../config/names/coreSecrets";
import { fullKey } from "../../config/file/configKeys";
import type { ResolvedApp } from "../apps/model/app";
import { isExternal } from "../apps/model/external";
import { featuresUsedBy } from "../plans/needs";
import type { Settings } from "../../config/sections/settings";
import { App, type AppArgs } from "../apps/components/app";
import { backUpExports } from "../apps/components/exportBackups";
import { type RegistryCredentials, registryCredentials } from "../apps/components/registry";
import type { EnabledFeatures } from "../plans/components/createFeatures";
import { homeAccess } from "../homeAccess/components/homeAccess";
import type { PlatformSecrets } from "../settings/secrets";
import type { CustomContext } from "./custom";
import type { Services, Stack } from "./services";

/** What an owner's code can add to the applications of the settings. */
export type Applications = Pick<CustomContext, "inCluster" | "createApp">;

/** Creates the applications of the settings. */
export function createApplications(
  { settings, secrets, cluster }: Stack,
  { vault, features, featureSecrets, backupServer }: Services,
): Applications {
  const { name } = settings.cluster;
  const afterVaultAnd = (others: readonly pulumi.Resource[]): CustomContext["inCluster"] => ({
    provider: cluster.kubernetes,
    dependsOn: [...cluster.platform, ...vault.ready, ...others],
  });

  // What the applications share.
  const registry = registryCredentials(`${name}-registry`, settings);
  const precedingFeatures = features.components.filter(
    (_, index) => settings.features?.[index]?.plan.precedesApps,
  );
  homeAccess(`${name}-home`, settings, afterVaultAnd(precedingFeatures));
  backUpExports(`${name}-exports`, settings, afterVaultAnd(precedingFeatures));

  const commonArgs: Omit<AppArgs, "app"> = {
    settings,
    configSecrets: configSecretsOf(secrets, registry),
    featureSecrets,
    backupServer,
    dependenciesOf: (app) => featureDependencies(app, settings, features),
  };
  const createApp: CustomContext["createApp"] = (app, opts) =>
    new App(
      `${name}-app-${app.name ?? app.use ?? ""}`,
      { ...commonArgs, app },
      pulumi.mergeOptions(afterVaultAnd([]), opts),
    );
  const apps = settings.apps.map((entry) => ({ entry, app: createApp(entry) }));

  const appUrls = Object.fromEntries(apps.map(({ entry, app }) => [entry.name, app.urls]));
  Object.assign(compositionOf(settings).outputs, { appUrls, registryPassword: registry?.password });

  // The owner's code creates the pods of these applications, so it waits for them.
  const withoutPods = apps.filter(({ entry }) => isExternal(entry)).map(({ app }) => app);
  return { inCluster: afterVaultAnd([...features.components, ...withoutPods]), createApp };
}

/** The values of `{config: <key>}`, by key. */
function configSecretsOf(
  secrets: PlatformSecrets,
  registry: RegistryCredentials | undefined,
): NonNullable<AppArgs["configSecrets"]> {
  const smtpPassword = secrets.features[smtpPasswordKey];
  return {
    ...secrets.apps,
    ...registry?.configSecrets,
    ...(smtpPassword && { [fullKey(smtpPasswordKey)]: smtpPassword }),
  };
}

/** An application waits for each feature that it uses, or that generates a secret for it. */
function featureDependencies(
  resolved: Omit<ResolvedApp, "path">,
  settings: Settings,
  features: EnabledFeatures,
): pulumi.Resource[] {
  const { name } = resolved.app;
  const isUsedByIndex = featuresUsedBy(resolved, settings);
  return features.components.flatMap((feature, index) => {
    const isUsed = isUsedByIndex[index] === true;
    const hasSecretForApp = feature.sharedSecrets.some(({ namespace }) => namespace === name);
    return isUsed || hasSecretForApp ? feature.neededBy(name) : [];
  });
}
