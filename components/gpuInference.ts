import { createHash } from "node:crypto";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { type Dependencies, dependenciesOf } from "./run/dependencies";
import { coreLoginOf } from "../config/model/features/coreLogin";
import { ciliumPolicy } from "../config/base/kubernetes/ciliumPolicy";
import type { Settings } from "../config/sections/settings";
import { clientSecretIn } from "./features/clientSecret";
import type { SharedSecret } from "./features/context";
import { type InCluster, joinCluster, requireSetting, type WithInputs } from "./services/inCluster";
import { createClientSecrets, createLoginSecret } from "./inference/clientSecrets";
import { createGpuStack } from "./inference/gpuStack";
import { deploymentSpec, pullSpec } from "./inference/modelServer";
import {
  inferenceLabels,
  inferenceName,
  inferenceNamespace,
  metricsPort,
  modelAnnotation,
  modelsClaim,
  proxyConfigMap,
  proxyPort,
} from "./inference/names";
import { gatewayEgress, loginEgress, networkPolicies } from "./inference/networkPolicies";
import { proxyFileTexts } from "./inference/proxyFiles";
import { routeSpec } from "./inference/route";
import { operatorObject } from "./kubernetes/operatorObject";
import { readsSecretsLabel } from "./secrets/serviceSecret";
import type { Vault } from "./vault";
import { ownNameRules } from "../config/base/kubernetes/networkRules";
import { hasGpu } from "../config/model/nodes/labels";
import { proxmoxStorageClass } from "../config/model/storage/volumeClasses";

export interface GpuInferenceArgs extends Dependencies {
  /** A validated stack file with a GPU node. */
  readonly settings: Pick<Settings, "inference" | "nodes" | "gateway" | "vault"> &
    Partial<Pick<Settings, "features">>;
  /** Host name of the model API. */
  readonly hostname: string;
  /** What the features have generated. Required if the proxy uses `hybrid:login`. */
  readonly featureSecrets?: readonly SharedSecret[];
}

/** For objects that need the GPU: a failed GPU must not stop the deployment. */
const skipAwait = { "pulumi.com/skipAwait": "true" };

const digestOf = (value: unknown): string =>
  createHash("sha256").update(JSON.stringify(value)).digest("hex").slice(0, 10);

export interface InferenceInCluster extends InCluster {
  /** Stores the API keys of the clients. */
  readonly vault: Vault;
}

function argsOf({ cluster: { settings }, vault }: InferenceInCluster): GpuInferenceArgs {
  const hostname = requireSetting(
    "inference.hostname",
    settings.inference.hostname,
    "GpuInference",
  );
  return { settings, hostname, dependsOn: vault.ready };
}

/** Ollama on the GPU node at home, behind a proxy that authenticates clients. */
export class GpuInference extends pulumi.ComponentResource {
  /** Base URL for clients of the OpenAI API. */
  public readonly url: string;

  public constructor(
    name: string,
    inputs: WithInputs<GpuInferenceArgs> | InferenceInCluster,
    options?: pulumi.ComponentResourceOptions,
  ) {
    const [args, opts] = joinCluster(
      {
        type: "GpuInference",
        name,
        expand: argsOf,
        section: ({ settings, hostname }) => ({ inference: { ...settings.inference, hostname } }),
      },
      inputs,
      options,
    );
    const { settings, hostname, featureSecrets = [] } = args;
    const dependsOn = dependenciesOf(args);
    const { inference, gateway, vault, nodes } = settings;
    super("hybrid:inference:GpuInference", name, { hostname }, opts);
    if (!nodes.some(hasGpu)) {
      throw new pulumi.ResourceError(
        "hybrid:nodes: expected a node with a GPU for hybrid:inference, got none. Fix: add `gpu` to a home node, or remove `hostname` from hybrid:inference",
        this,
      );
    }
    const child = { parent: this };

    const gpu = createGpuStack(name, inference.gpuStack, {
      parent: this,
      dependsOn: [...dependsOn],
    });

    const namespace = new k8s.core.v1.Namespace(
      name,
      { metadata: { name: inferenceNamespace, labels: { ...readsSecretsLabel } } },
      { ...child, dependsOn: [...dependsOn] },
    );
    const inNamespace = { ...child, dependsOn: [namespace] };
    const metadata = (objectName: string) => ({ name: objectName, namespace: inferenceNamespace });
    for (const [policy, spec] of Object.entries(networkPolicies)) {
      new k8s.networking.v1.NetworkPolicy(
        `${name}-${policy}`,
        { metadata: metadata(policy), spec },
        inNamespace,
      );
    }
    const { proxy } = inference;
    const login = coreLoginOf(settings, "inference");
    if (proxy.kind === "oauth2-proxy") {
      operatorObject(
        `${name}-gateway-egress`,
        ciliumPolicy({
          ...metadata("gateway-egress"),
          spec: login
            ? loginEgress(login)
            : { ...gatewayEgress, egress: ownNameRules(settings.gateway.proxy?.address) },
        }),
        inNamespace,
      );
    }
    const clientSecret = login && clientSecretIn(featureSecrets, inferenceNamespace, login);
    const secrets = clientSecret
      ? [createLoginSecret(name, login, clientSecret, inNamespace)]
      : createClientSecrets(name, proxy, vault.refresh, inNamespace);
    const files = proxyFileTexts(proxy, login);
    const configuration = new k8s.core.v1.ConfigMap(
      `${name}-proxy`,
      { metadata: metadata(proxyConfigMap), data: files },
      inNamespace,
    );
    const models = new k8s.core.v1.PersistentVolumeClaim(
      `${name}-models`,
      {
        metadata: {
          ...metadata(modelsClaim),
          // The volume is bound when the first pod uses it.
          annotations: skipAwait,
        },
        spec: {
          accessModes: ["ReadWriteOnce"],
          storageClassName: proxmoxStorageClass,
          resources: { requests: { storage: `${String(inference.volumeGiB)}Gi` } },
        },
      },
      // Downloading the models again takes hours over a home uplink.
      { ...inNamespace, protect: true },
    );
    new k8s.apps.v1.Deployment(
      `${name}-server`,
      {
        metadata: { ...metadata(inferenceName), annotations: skipAwait },
        spec: deploymentSpec(inference, hostname, digestOf(files), login),
      },
      { ...child, dependsOn: [...gpu, configuration, models, ...secrets] },
    );
    for (const model of inference.models) {
      const spec = pullSpec({ ...inference, models: [model] });
      const annotations = { ...skipAwait, [modelAnnotation]: model.name };
      new k8s.batch.v1.Job(
        `${name}-pull-${digestOf(model.name)}`,
        // The digest creates a new job when the image changes.
        { metadata: { ...metadata(`inference-pull-${digestOf(spec)}`), annotations }, spec },
        { ...child, dependsOn: [models] },
      );
    }
    const service = new k8s.core.v1.Service(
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
      inNamespace,
    );
    operatorObject(
      `${name}-route`,
      {
        apiVersion: "gateway.networking.k8s.io/v1",
        kind: "HTTPRoute",
        ...metadata(inferenceName),
        spec: routeSpec(hostname, gateway.hostnames, gateway),
      },
      { ...child, dependsOn: [service] },
    );

    this.url = `https://${hostname}/v1`;
    this.registerOutputs({ url: this.url });
  }
}
