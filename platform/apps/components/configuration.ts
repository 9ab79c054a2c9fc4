import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { isStopped, stoppedAnnotation } from "../model/stopped";
import { templatesName, fileKey, filesName, programSecret } from "../model/names";
import type { App } from "../model/apps";
import { containersOf } from "../model/containers";
import { lostPlaceOf } from "../../backups/model/databaseServers";
import { secretsOf } from "../model/secrets";
import { modelKeySecret } from "../../../config/model/cluster/modelKey";
import type { Settings } from "../../../config/sections/settings";
import { smtpSecret } from "../../mail/section";
import { smtpPasswordKey } from "../../../config/names/coreSecrets";
import { fullKey } from "../../../config/file/configKeys";
import type { SharedSecret } from "../../plans/components/context";
import { PlannedResource } from "../../../components/shared/kubernetes/plannedResource";
import { createModelKey } from "../../../components/gpuInference/clientSecrets";
import { configHashKey, openDigest } from "../../../components/shared/workloads/configHash";
import { createServiceSecret } from "../../../components/vault/secrets/serviceSecret";
import { servicesMount } from "../../../components/vault/names";
import { pullSecret } from "./appNames";
import { hasSecretFiles, secretProviderClass } from "./secretFiles";
import { type SecretSources, secretValues } from "./secrets";
import { templateScript, templateScriptKey } from "./templates";
import { derivedFrom } from "../../../components/shared/kubernetes/encryptedInputs";

interface Context extends SecretSources {
  readonly refresh: Settings["vault"]["refresh"];
  /** The KV mount with the entries. */
  readonly mount?: string;
  readonly opts: pulumi.CustomResourceOptions & { readonly parent: pulumi.Resource };
}

/** Files and secrets of an application, as the pods use them. */
export interface AppConfiguration {
  readonly resources: readonly pulumi.Resource[];
  /** The Secrets among them that have variables. */
  readonly secrets?: readonly Pick<SharedSecret, "name" | "stringData">[];
  readonly podAnnotations: Record<string, pulumi.Input<string>>;
  readonly workloadAnnotations: Record<string, string>;
}

/** Creates the ConfigMap and the Secrets of an application. A change of their content restarts its pods. */
export function appConfiguration(
  name: string,
  app: App,
  { refresh, mount = servicesMount, opts, ...sources }: Context,
): AppConfiguration {
  const metadata = (objectName: string) => ({ name: objectName, namespace: app.name });
  const { secrets, configSecret, randomText } = secretValues(name, app, sources, opts.parent);

  const resources: pulumi.Resource[] = [];
  const known = [{ name: programSecret, stringData: secrets }];
  const script = templateScript(app);
  const files = Object.fromEntries(
    Object.entries(app.files).map(([path, text]) => [fileKey(path), text]),
  );
  const hasSecrets = Object.keys(secrets).length > 0;
  const hasFiles = Object.keys(files).length > 0;
  if (hasSecrets) {
    const args = { metadata: metadata(programSecret), stringData: secrets };
    resources.push(new k8s.core.v1.Secret(`${name}-secrets`, args, opts));
  }
  if (hasFiles) {
    const args = { metadata: metadata(filesName), data: files };
    resources.push(new k8s.core.v1.ConfigMap(`${name}-files`, args, opts));
  }
  if (script !== undefined) {
    const args = { metadata: metadata(templatesName), data: { [templateScriptKey]: script } };
    resources.push(new k8s.core.v1.ConfigMap(`${name}-templates`, args, opts));
  }
  if (app.pullSecret !== undefined) {
    const { registry, username, config } = app.pullSecret;
    const credentials = configSecret(config).apply((password) =>
      JSON.stringify({ auths: { [registry]: { username, password } } }),
    );
    const args = {
      metadata: metadata(pullSecret),
      type: "kubernetes.io/dockerconfigjson",
      stringData: { ".dockerconfigjson": credentials },
    };
    resources.push(new k8s.core.v1.Secret(`${name}-pull`, args, opts));
  }
  const vaultKeys = secretsOf(app).flatMap(({ source }) => ("vault" in source ? source.vault : []));
  const readsVault = vaultKeys.length > 0;
  const mountsVault = hasSecretFiles(app);
  const providerClass = mountsVault ? secretProviderClass(app, mount) : undefined;
  if (providerClass) resources.push(new PlannedResource(name, providerClass, opts));
  if (readsVault) {
    // The whole entry would take the content of the files to etcd.
    const keys = mountsVault ? [...new Set(vaultKeys)] : undefined;
    const secret = { service: app.name, namespace: app.name, refresh, keys, skipAwait: true };
    resources.push(
      createServiceSecret(`${name}-vault`, { ...secret, secretClass: "apiKey" }, opts),
    );
  }
  const readsModelKey = secretsOf(app).some(({ source }) => "inference" in source);
  if (readsModelKey) resources.push(createModelKey(`${name}-model-key`, app.name, refresh, opts));

  const { extension = {} } = app;
  if (Object.values(extension.secrets ?? {}).includes(smtpSecret)) {
    const stringData = { [smtpSecret.key]: configSecret(fullKey(smtpPasswordKey)) };
    const args = { metadata: metadata(smtpSecret.name), stringData };
    resources.push(new k8s.core.v1.Secret(`${name}-smtp`, args, opts));
    known.push({ name: smtpSecret.name, stringData });
  }
  for (const object of extension.objects ?? []) {
    const inNamespace = { ...object, metadata: { ...object.metadata, namespace: app.name } };
    resources.push(new PlannedResource(name, inNamespace, opts));
  }
  const reloaded = new Set([
    ...(readsVault ? [app.name] : []),
    ...(readsModelKey ? [modelKeySecret.name] : []),
    ...[extension, extension.proxy].flatMap((part) =>
      Object.values(part?.secrets ?? {}).map((ref) => ref.name),
    ),
  ]);
  // Each run of a job reads the current values. Reloader would not wait for the dump of a database on no volume.
  const hasLostDatabase = containersOf(app).some((container) => lostPlaceOf(app, container));
  const isReloaded = reloaded.size > 0 && app.schedule === undefined && !hasLostDatabase;

  // Without the random text, a short secret could be guessed by its digest. No variable has a hyphen in its name.
  const salt = hasSecrets ? randomText("digest-salt", 32) : pulumi.output("");
  const content = pulumi
    .all([salt, files, secrets])
    .apply(
      (parts) =>
        JSON.stringify(parts) +
        (script ?? "") +
        (mountsVault ? JSON.stringify(app.secretFiles) : ""),
    );
  return {
    resources,
    secrets: known,
    podAnnotations:
      hasSecrets || hasFiles || mountsVault || script !== undefined
        ? { [configHashKey]: derivedFrom([app.files, app.templates], openDigest(content)) }
        : {},
    workloadAnnotations: {
      // The owner fills the entry in Vault, or unseals it, after the run, which must not wait for the pods.
      ...((readsVault || mountsVault || readsModelKey) && { "pulumi.com/skipAwait": "true" }),
      // The provider would wait for claims that only a pod binds.
      ...(isStopped(app) && { "pulumi.com/skipAwait": "true", [stoppedAnnotation]: "true" }),
      ...(isReloaded && { "secret.reloader.stakater.com/reload": [...reloaded].join(",") }),
    },
  };
}
