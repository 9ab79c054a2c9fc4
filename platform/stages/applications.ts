// @lazyImports
import * as pulumi from "@pulumi/pulumi";
import { projectDirectory } from "../../base/root";
import { smtpPasswordKey } from "../../config/names/coreSecrets";
import { fullKey } from "../../config/file/configKeys";
import type { Secrets } from "../stackFile/load";
import type { ResolvedApp } from "../apps/model/app";
import { isExternal } from "../apps/model/external";
import { featuresUsedBy } from "../plans/needs";
import type { Settings } from "../../config/sections/settings";
import { App, type AppArgs } from "../apps/components/app";
import { backUpExports } from "../apps/components/exportBackups";
import { guardApps } from "../apps/components/guard";
import { type RegistryCredentials, registryCredentials } from "../apps/components/registry";
import type { EnabledFeatures } from "../plans/components/createFeatures";
import { withHelmValues } from "../../components/shared/helm/charts";
import { homeAccess } from "../homeAccess/components/homeAccess";
import { allDeclared } from "../../components/shared/routing/declarations";
import { type CustomContext, runCustom } from "./custom";
import type { Foundation, Services } from "./services";
import type { Stack } from "./load";

/** What the applications add to the stack outputs. */
export interface Applications {
  /** By the name of each application of the stack file. */
  readonly urls: Readonly<Record<string, readonly string[]>>;
  readonly registryPassword: pulumi.Output<string> | undefined;
  /** The result of `custom/index.ts`. */
  readonly custom: unknown;
}

/** Creates the applications of the stack file, and runs `custom/index.ts`, which can add others. */
export function createApplications(
  { settings, secrets, cluster, providers }: Stack,
  { takeBackups }: Foundation,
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

  // The owner's code can install a chart of the catalogue, as `createGpuStack` does. Only later resources inherit
  // this transformation: the components have their own.
  pulumi.runtime.registerStackTransformation(withHelmValues(settings.helmValues));
  // The owner's code creates the pods of these applications, so it waits for them.
  const withoutPods = apps.filter(({ entry }) => isExternal(entry)).map(({ app }) => app);
  const custom = runCustom(projectDirectory(), {
    settings,
    cluster,
    inCluster: afterVaultAnd([...features.components, ...withoutPods]),
    providers,
    createApp,
  });

  // These wait until that code has declared all its applications.
  guardApps(settings, custom, takeBackups);
  // `guardApps` reports a failure of the owner's code.
  allDeclared(settings).then(
    () => cluster.auth.keys.warnOfUnusedNumbers(),
    () => undefined,
  );

  const urls = Object.fromEntries(apps.map(({ entry, app }) => [entry.name, app.urls]));
  return { urls, registryPassword: registry?.password, custom };
}

/** The values of `{config: <key>}`, by key. */
function configSecretsOf(
  secrets: Secrets,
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
