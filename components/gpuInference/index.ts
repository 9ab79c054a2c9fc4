import { createHash } from "node:crypto";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { ciliumPolicy } from "../../base/kubernetes/ciliumPolicy";
import { type CoreLogin, coreLoginOf } from "../../config/model/plans/coreLogin";
import { proxmoxStorageClass } from "../../config/model/storage/volumeClasses";
import { ownNameRules } from "../../config/names/networkRules";
import { orRefuse } from "../../config/problems/refusal";
import type { Settings } from "../../config/sections/settings";
import {
  clusterOf,
  dependenciesOfOperator,
  type InCluster,
  joinCluster,
  requireSetting,
} from "../hybridCluster/inCluster";
import { operatorObject } from "../shared/kubernetes/operatorObject";
import { requireArguments } from "../shared/run/arguments";
import { compositionOf } from "../shared/run/composition";
import type { Vault } from "../vault";
import { readsSecretsLabel } from "../vault/secrets/serviceSecret";
import { createClientSecrets, createLoginSecret } from "./clientSecrets";
import { createGpuStack } from "./gpuStack";
import { deploymentSpec, pullSpec } from "./modelServer";
import {
  inferenceLabels,
  inferenceName,
  inferenceNamespace,
  metricsPort,
  modelAnnotation,
  modelsClaim,
  proxyConfigMap,
  proxyPort,
} from "./names";
import { gatewayEgress, loginEgress, networkPolicies } from "./networkPolicies";
import { proxyFileTexts } from "./proxyFiles";
import { routeSpec } from "./route";

/** The arguments for a cluster with `inference.hostname`. */
export interface InferenceInCluster extends InCluster {
  /** Stores the API keys of the clients. */
  readonly vault: Vault;
  /** The proxy's client secret at `hybrid:login`. Required if the proxy uses that login. */
  readonly loginSecret?: pulumi.Input<string> | undefined;
}

/** For objects that need the GPU: a failed GPU must not stop the deployment. */
const skipAwait = { "pulumi.com/skipAwait": "true" };

/** Ollama on the GPU node at home, behind a proxy that authenticates clients. */
export class GpuInference extends pulumi.ComponentResource {
  /** Base URL for clients of the OpenAI API. */
  public readonly url: string;

  /** @param name the prefix of the names of its resources */
  public constructor(
    name: string,
    args: InferenceInCluster,
    opts?: pulumi.ComponentResourceOptions,
  ) {
    const cluster = clusterOf("GpuInference", args);
    const joined = joinCluster({ type: "GpuInference", name }, cluster, opts);
    super(
      "hybrid:inference:GpuInference",
      name,
      { hostname: cluster.settings.inference.hostname },
      joined,
    );
    const { settings } = cluster;
    const { inference } = settings;
    const hostname = orRefuse(() => checkedHostname(settings, args));
    const after = (...resources: pulumi.Resource[]) => ({ parent: this, dependsOn: resources });
    const afterVault = after(...dependenciesOfOperator(args), ...args.vault.ready);

    const gpuStack = createGpuStack(name, inference.gpuStack, afterVault);
    const namespace = new k8s.core.v1.Namespace(
      name,
      { metadata: { name: inferenceNamespace, labels: { ...readsSecretsLabel } } },
      afterVault,
    );
    const inNamespace = after(namespace);
    const login = coreLoginOf(settings, "inference");
    createNetworkPolicies(name, settings, login, inNamespace);

    // The proxy and the model server share one pod.
    const proxySecrets = createProxySecrets(name, args, login, inNamespace);
    const proxyFiles = proxyFileTexts(inference.proxy, login);
    const proxyConfiguration = new k8s.core.v1.ConfigMap(
      `${name}-proxy`,
      { metadata: metadata(proxyConfigMap), data: proxyFiles },
      inNamespace,
    );
    const modelVolume = createModelVolume(name, inference, inNamespace);
    new k8s.apps.v1.Deployment(
      `${name}-server`,
      {
        metadata: { ...metadata(inferenceName), annotations: skipAwait },
        spec: deploymentSpec(inference, hostname, digestOf(proxyFiles), login),
      },
      after(...gpuStack, proxyConfiguration, modelVolume, ...proxySecrets),
    );
    createModelPulls(name, inference, after(modelVolume));

    const service = createService(name, inNamespace);
    createRoute(name, hostname, settings, after(service));

    this.url = `https://${hostname}/v1`;
    compositionOf(settings).outputs["inferenceUrl"] = this.url;
    this.registerOutputs({ url: this.url });
  }
}

/** @throws RunError if a setting or an argument is missing */
function checkedHostname(settings: Settings, args: InferenceInCluster): string {
  const ofLogin = coreLoginOf(settings, "inference") ? ["loginSecret"] : [];
  requireArguments("GpuInference", args, ["cluster", "vault", ...ofLogin]);
  return requireSetting("inference.hostname", settings.inference.hostname, "GpuInference");
}

function createNetworkPolicies(
  name: string,
  { inference, gateway }: Settings,
  login: CoreLogin | undefined,
  opts: pulumi.CustomResourceOptions,
): void {
  for (const [policy, spec] of Object.entries(networkPolicies)) {
    new k8s.networking.v1.NetworkPolicy(
      `${name}-${policy}`,
      { metadata: metadata(policy), spec },
      opts,
    );
  }
  if (inference.proxy.kind !== "oauth2-proxy") return;
  // oauth2-proxy calls its OIDC provider, which can run in this cluster.
  const spec = login
    ? loginEgress(login)
    : { ...gatewayEgress, egress: ownNameRules(gateway.proxy?.address) };
  const policy = ciliumPolicy({ ...metadata("gateway-egress"), spec });
  operatorObject(`${name}-gateway-egress`, policy, opts);
}

/** Creates the secrets by which the proxy authenticates clients: from `hybrid:login`, or else from Vault. */
function createProxySecrets(
  name: string,
  { cluster: { settings }, loginSecret }: InferenceInCluster,
  login: CoreLogin | undefined,
  opts: pulumi.CustomResourceOptions,
): readonly pulumi.Resource[] {
  if (login !== undefined && loginSecret !== undefined) {
    return [createLoginSecret(name, login, pulumi.secret(loginSecret), opts)];
  }
  return createClientSecrets(name, settings.inference.proxy, settings.vault.refresh, opts);
}

function createModelVolume(
  name: string,
  { volumeGiB }: Settings["inference"],
  opts: pulumi.CustomResourceOptions,
): k8s.core.v1.PersistentVolumeClaim {
  return new k8s.core.v1.PersistentVolumeClaim(
    `${name}-models`,
    {
      // The volume is bound when the first pod uses it.
      metadata: { ...metadata(modelsClaim), annotations: skipAwait },
      spec: {
        accessModes: ["ReadWriteOnce"],
        storageClassName: proxmoxStorageClass,
        resources: { requests: { storage: `${volumeGiB}Gi` } },
      },
    },
    // Downloading the models again takes hours over a home uplink.
    { ...opts, protect: true },
  );
}

/** Creates one Job for each model, which downloads it to the volume. */
function createModelPulls(
  name: string,
  inference: Settings["inference"],
  opts: pulumi.CustomResourceOptions,
): void {
  for (const model of inference.models) {
    const spec = pullSpec({ ...inference, models: [model] });
    // The digest creates a new job when the image changes.
    const jobName = `inference-pull-${digestOf(spec)}`;
    const annotations = { ...skipAwait, [modelAnnotation]: model.name };
    new k8s.batch.v1.Job(
      `${name}-pull-${digestOf(model.name)}`,
      { metadata: { ...metadata(jobName), annotations }, spec },
      opts,
    );
  }
}

function createService(name: string, opts: pulumi.CustomResourceOptions): k8s.core.v1.Service {
  return new k8s.core.v1.Service(
    `${name}-service`,
    {
      metadata: { ...metadata(inferenceName), annotations: skipAwait },
      spec: {
        selector: { ...inferenceLabels },
        ports: [
          { name: "http", port: 80, targetPort: proxyPort, protocol: "TCP" },
          { name: "metrics", port: metricsPort, targetPort: metricsPort, protocol: "TCP" },
        ],
      },
    },
    opts,
  );
}

function createRoute(
  name: string,
  hostname: string,
  { gateway }: Settings,
  opts: pulumi.CustomResourceOptions,
): void {
  operatorObject(
    `${name}-route`,
    {
      apiVersion: "gateway.networking.k8s.io/v1",
      kind: "HTTPRoute",
      ...metadata(inferenceName),
      spec: routeSpec(hostname, gateway.hostnames, gateway),
    },
    opts,
  );
}

function metadata(name: string): { readonly name: string; readonly namespace: string } {
  return { name, namespace: inferenceNamespace };
}

function digestOf(value: unknown): string {
  return createHash("sha256").update(JSON.stringify(value)).digest("hex").slice(0, 10);
}
