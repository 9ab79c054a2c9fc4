import { isDeepStrictEqual } from "node:util";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { ResolvedApp } from "../config/model/apps/app";
import { isExternal } from "../config/model/apps/external";
import { resolvedAppsOf } from "../config/model/apps/resolved";
import type { WrittenApp } from "../config/sections/app";
import { declaredPrivileges, namespaceSecurity } from "../config/model/apps/privileges";
import { generatedVariables } from "../config/model/apps/secrets";
import { isHomeOnly } from "../config/model/network/homeAccess";
import { entryOf, isOn } from "../config/model/apps/readyMadeSettings";
import { orRefuse } from "../config/problems/refusal";
import type { Settings } from "../config/sections/settings";
import { valueAt } from "../config/base/values";
import { placementOf } from "../config/model/nodes/placement";
import { scalesToZero } from "../config/model/apps/scaleToZero";
import { appConfiguration } from "./apps/configuration";
import { allDeclared, declarationsOf } from "./routing/declarations";
import { appCronJob, appDeployment } from "./apps/deployment";
import { literalVariables, serveExternalPods } from "./apps/externalPods";
import { declareInCode, openCalledApps, warnWithoutGuard } from "./apps/fromTypeScript";
import { homePartOf } from "./apps/home";
import { volumeClaims } from "./apps/claims";
import { admitCallers, knativeAddresses, knativeService } from "./apps/knativeService";
import { labelsOf } from "./workloads/appNames";
import { type BackupSecrets, prepareVolumeBackups, volumeBackups } from "./apps/volumeBackups";
import { allowedRequests } from "../config/sections/values/appCalls";
import { ciliumPolicy } from "../config/base/kubernetes/ciliumPolicy";
import { policySpec } from "./apps/networkPolicy";
import { gpuRuntime } from "./apps/nodes";
import { cronJobSpec, deploymentSpec } from "./apps/pod";
import { openRegistryCaches } from "./apps/registry";
import { allRoutes } from "./routing/routes";
import { appServices } from "./apps/services";
import { appShareClaims } from "./apps/sharedVolume";
import type { SharedSecret } from "./features/context";
import { homeAccessLabel } from "./home/names";
import { operatorObject } from "./kubernetes/operatorObject";
import { readsSecretsLabel } from "./secrets/serviceSecret";
import { servicesMountOf } from "./vault/external";

export interface AppArgs {
  /** As an entry of `hybrid:apps`. */
  readonly app: WrittenApp;
  readonly settings: Pick<
    Settings,
    "appBackups" | "apps" | "dns" | "gateway" | "sharedStorage" | "vault"
  > &
    Partial<
      Pick<
        Settings,
        | "inference"
        | "network"
        | "features"
        | "nodes"
        | "cluster"
        | "sites"
        | "smtp"
        | "backup"
        | "shares"
      >
    >;
  /** Values of `{config: <key>}`, by key. */
  readonly configSecrets?: Readonly<Record<string, pulumi.Output<string>>>;
  /** Keys of the bucket in `hybrid:appBackups`, and `appBackupPassword`. Only the backup server gets them. */
  readonly backupSecrets?: BackupSecrets | undefined;
  /** What the features have generated for the applications of the stack file. */
  readonly featureSecrets?: readonly SharedSecret[];
  /** The resources that it waits for, besides `dependsOn` of the options. */
  readonly dependenciesOf?: (app: Omit<ResolvedApp, "path">) => pulumi.Resource[];
}

/**
 * An application of the owner: namespace, workload, volumes, secrets, network policy, Service and route.
 * The option `transformations` can change each of these objects.
 */
export class App extends pulumi.ComponentResource {
  /** URLs of its host names, then its address in the LAN. */
  public readonly urls: readonly string[];

  public constructor(name: string, args: AppArgs, opts?: pulumi.ComponentResourceOptions) {
    const { settings } = args;
    const { sharedStorage, shares } = settings;
    const ofStackFile = resolvedAppsOf(settings);
    const listed = ofStackFile.find((one) => isDeepStrictEqual(one.entry, args.app));
    const resolved = listed ?? orRefuse(() => declareInCode(args.app, settings));
    const { entry, app: complete } = resolved;
    const app = {
      ...complete,
      ...homePartOf(complete, settings),
      callsKourier: settings.apps.some(
        (other) => scalesToZero(other) && complete.calls.includes(other.name),
      ),
      sharedStorage,
      shares,
      placement: placementOf(settings),
      proxyAddress: settings.gateway.proxy?.address,
    };
    const { hostnames, schedule, access } = app;
    // The policy pack reads them.
    const inputs = {
      app: app.name,
      site: app.site,
      ...(isHomeOnly(app) && { access, hostnames }),
      ...declaredPrivileges(app),
      ...(isExternal(app) && { literals: literalVariables(app) }),
      // For `withDeployedDatabases`.
      ...(entryOf(entry)?.wasReleasedWithoutDatabase &&
        isOn(valueAt(entry, "database")) && { database: true }),
    };
    const dependsOn = args.dependenciesOf?.(resolved);
    super(
      "hybrid:app:App",
      name,
      inputs,
      dependsOn ? pulumi.mergeOptions(opts, { dependsOn }) : opts,
    );
    const child = { parent: this };
    const hasVolumes = Object.keys(app.volumes).length > 0;

    const accepted = allDeclared(settings).then((declarations) => declarations.accepted);
    const namespace = new k8s.core.v1.Namespace(
      name,
      {
        metadata: {
          name: app.name,
          labels: {
            ...readsSecretsLabel,
            "pod-security.kubernetes.io/enforce": namespaceSecurity(app),
            ...(isHomeOnly(app) && { [homeAccessLabel.key]: homeAccessLabel.value }),
          },
        },
      },
      // Kubernetes would delete every claim with the namespace, also one that only an earlier entry had.
      {
        ...child,
        retainOnDelete: true,
        dependsOn: accepted.then<pulumi.Resource[]>(() => []),
      },
    );
    declarationsOf(settings).namespaces.set(app.name, namespace);
    const inNamespace = { ...child, dependsOn: [namespace] };
    const metadata = (objectName: string) => ({ name: objectName, namespace: app.name });
    const callers: string[] = [];
    const limits = new Map<string, readonly string[]>();
    for (const { app: other } of ofStackFile) {
      const requests = allowedRequests(other.limitedCalls ?? [], app.name);
      if (other.calls.includes(app.name)) callers.push(other.name);
      if (requests !== undefined) limits.set(other.name, requests);
    }
    // Later code can add routes. The policy is created after it, so that transformations get plain rules.
    const routes = allRoutes(settings);
    void routes.then((all) =>
      operatorObject(
        `${name}-policy`,
        ciliumPolicy({
          ...metadata(app.name),
          spec: policySpec(app, callers, all, limits),
        }),
        inNamespace,
      ),
    );
    if (listed === undefined) {
      openCalledApps(name, app, settings, child);
      void warnWithoutGuard(app.name, settings);
    }

    const isMarked = settings.backup !== undefined && args.backupSecrets !== undefined;
    const needs: pulumi.Resource[] = [namespace, ...volumeClaims(name, app, inNamespace, isMarked)];
    if (app.gpu === true) needs.push(gpuRuntime(name, app, inNamespace));
    needs.push(...appShareClaims(name, app, isMarked, inNamespace));
    if (args.app.use === "registry") openRegistryCaches(name, app.name, inNamespace);

    const { appBackups } = settings;
    if (hasVolumes && appBackups !== undefined && args.backupSecrets !== undefined) {
      const provider = this.getProvider("kubernetes:core/v1:Namespace");
      const shared = { providers: provider ? [provider] : [], dependsOn: opts?.dependsOn ?? [] };
      prepareVolumeBackups(settings, args.backupSecrets, shared);
      volumeBackups(name, app, appBackups, args.backupSecrets, inNamespace);
    }
    const configuration = appConfiguration(name, app, {
      configSecrets: args.configSecrets ?? {},
      settings,
      refresh: settings.vault.refresh,
      mount: servicesMountOf(settings.vault),
      opts: inNamespace,
    });
    needs.push(...configuration.resources);
    const ofFeatures = (args.featureSecrets ?? []).filter((one) => one.namespace === app.name);
    for (const { name: secret, stringData } of ofFeatures) {
      const content = { metadata: metadata(secret), stringData };
      needs.push(new k8s.core.v1.Secret(`${name}-${secret}`, content, inNamespace));
    }

    const workload = {
      metadata: {
        ...metadata(app.name),
        annotations: configuration.workloadAnnotations,
      },
    };
    const resolver = app.home && declarationsOf(settings).homeResolver;
    const afterNeeds = {
      ...child,
      dependsOn: resolver?.then((all) => [...needs, ...all]) ?? needs,
    };
    this.urls =
      app.port === undefined
        ? []
        : hostnames.map((one) => `https://${one}`).concat(app.lanUrl ?? []);
    this.registerOutputs({ urls: this.urls, generatedSecrets: generatedVariables(app) });
    if (scalesToZero(app)) {
      const service = knativeService(`${name}-server`, app, configuration, afterNeeds);
      knativeAddresses(name, app, settings, { ...child, dependsOn: [service] });
      admitCallers(name, app.name, callers, limits, inNamespace);
      return;
    }
    if (isExternal(app)) {
      serveExternalPods(name, app, [...(configuration.secrets ?? []), ...ofFeatures], afterNeeds);
    } else if (schedule === undefined) {
      const spec = deploymentSpec(app, configuration.podAnnotations);
      appDeployment(`${name}-server`, app, { ...workload, spec }, afterNeeds);
    } else {
      const spec = cronJobSpec({ ...app, schedule }, configuration.podAnnotations);
      appCronJob(`${name}-job`, app, { ...workload, spec }, afterNeeds);
    }
    if (app.replicas > 1) {
      new k8s.policy.v1.PodDisruptionBudget(
        `${name}-budget`,
        {
          metadata: metadata(app.name),
          spec: { maxUnavailable: 1, selector: { matchLabels: labelsOf(app.name) } },
        },
        inNamespace,
      );
    }
    appServices(name, app, settings, inNamespace);
  }
}
