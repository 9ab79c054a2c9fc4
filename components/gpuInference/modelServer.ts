import type * as k8s from "@pulumi/kubernetes";
import type { CoreLogin } from "../../config/model/plans/coreLogin";
import type { Settings } from "../../config/sections/settings";
import { jobs } from "../../catalog/containers";
import { resourcesOf } from "../../catalog/values";
import { noEvictionTolerations } from "../shared/workloads/placement";
import { onSite } from "../../config/names/siteLabel";
import { gpuLabelKey } from "../../config/model/nodes/labels";
import { gpuNodeToleration, runtimeClassName } from "./gpuChartValues";
import { inferenceLabels, modelsClaim, modelServerPort, reportMount } from "./names";
import { images } from "../../catalog/images";
import { containerSecurity, nonRootPod } from "../../base/kubernetes/containerSecurity";
import { scriptFile } from "../../base/kubernetes/scriptFile";
import { proxyContainers, proxyVolumes } from "./proxyContainer";

type Inference = Settings["inference"];
type Container = k8s.types.input.core.v1.Container;
type PodSpec = k8s.types.input.core.v1.PodSpec;

const modelsDirectory = "/models";
/** An unprivileged user and group id. The volume of the models gets this group. */
const user = 1_000;

const containerSecurityContext = containerSecurity();

/** Pod settings of the model server and of the download job. */
const sharedPodSpec: Partial<PodSpec> = {
  nodeSelector: { ...onSite("home"), [gpuLabelKey]: "true" },
  tolerations: [gpuNodeToleration, ...noEvictionTolerations].map((toleration) => ({
    ...toleration,
  })),
  automountServiceAccountToken: false,
  enableServiceLinks: false,
  securityContext: nonRootPod(user, {
    runAsGroup: user,
    fsGroup: user,
    fsGroupChangePolicy: "OnRootMismatch",
  }),
};

const modelVolumes = [
  { name: "models", persistentVolumeClaim: { claimName: modelsClaim } },
  { name: "scratch", emptyDir: {} },
];
const modelMounts = [
  { name: "models", mountPath: modelsDirectory },
  { name: "scratch", mountPath: "/tmp" },
];

const variables = (values: Readonly<Record<string, string>>) =>
  Object.entries(values).map(([name, value]) => ({ name, value }));

/** Environment of the model server and of the download job. */
const sharedVariables = {
  OLLAMA_HOST: `127.0.0.1:${String(modelServerPort)}`,
  OLLAMA_MODELS: modelsDirectory,
  // Disables cloud models, so prompts stay on this server.
  OLLAMA_NO_CLOUD: "1",
  HOME: "/tmp",
} as const;

/**
 * Delays SIGTERM until all responses are complete, because Ollama aborts them. The command waits while
 * `/proc/net/tcp` has an established connection (state 01) to the model server.
 */
const waitForResponses = `while grep -q ':${modelServerPort.toString(16).toUpperCase()} 01 ' /proc/net/tcp; do sleep 1; done`;

const imageOf = (version: string | undefined): string =>
  version === undefined ? images.modelServer : images.modelServer.replace(/:.*/, `:${version}`);

const serveScript = scriptFile(__dirname, "serve.sh", {
  METRIC_FILE: `${reportMount.mountPath}/gpu`,
});

function modelServer(inference: Inference): Container {
  const { memoryMiB, contextTokens, parallelRequests, modelsAtOnce, keepAliveMinutes } = inference;
  const memory = `${String(memoryMiB)}Mi`;
  return {
    name: "ollama",
    image: imageOf(inference.version),
    command: ["/bin/sh", "-c", serveScript],
    env: variables({
      ...sharedVariables,
      OLLAMA_CONTEXT_LENGTH: String(contextTokens),
      OLLAMA_NUM_PARALLEL: String(parallelRequests),
      OLLAMA_MAX_LOADED_MODELS: String(modelsAtOnce),
      OLLAMA_KEEP_ALIVE: `${String(keepAliveMinutes)}m`,
      OLLAMA_FLASH_ATTENTION: "1",
      // By default, each loaded model caches up to 8 GiB of prompts, whatever the limit is.
      LLAMA_ARG_CACHE_RAM: String(Math.floor(memoryMiB / 4 / modelsAtOnce)),
    }),
    // The model server listens only inside the pod. The readiness probe of the proxy covers it too.
    livenessProbe: {
      exec: { command: ["ollama", "ps"] },
      initialDelaySeconds: 60,
      periodSeconds: 30,
      timeoutSeconds: 20,
      failureThreshold: 5,
      // A hanging server completes no responses.
      terminationGracePeriodSeconds: 5,
    },
    lifecycle: { preStop: { exec: { command: ["/bin/sh", "-c", waitForResponses] } } },
    resources: {
      requests: { cpu: "500m", memory },
      limits: { memory, [gpuLabelKey]: "1" },
    },
    securityContext: containerSecurityContext,
    volumeMounts: [...modelMounts, { ...reportMount }],
  };
}

/** One pod with the model server and its proxy. A second pod would need a second GPU. */
export function deploymentSpec(
  inference: Inference,
  hostname: string,
  filesHash: string,
  login?: CoreLogin,
): k8s.types.input.apps.v1.DeploymentSpec {
  return {
    replicas: 1,
    strategy: { type: "Recreate" },
    selector: { matchLabels: { ...inferenceLabels } },
    template: {
      metadata: {
        labels: { ...inferenceLabels },
        annotations: { "hybrid.cluster/config-hash": filesHash },
      },
      spec: {
        ...sharedPodSpec,
        runtimeClassName,
        // Time to complete running responses.
        terminationGracePeriodSeconds: 60,
        containers: [modelServer(inference), ...proxyContainers(inference.proxy, hostname, login)],
        volumes: [...modelVolumes, ...proxyVolumes(inference.proxy, login)],
      },
    },
  };
}

/** Downloads the models with a temporary model server. It fails if that server does not start. */
const pullScript = `set -eu
# A full volume or a kill can leave an empty record of progress, on which each later attempt fails.
find "$OLLAMA_MODELS/blobs" -name '*-partial-*' -size 0 -mmin +1 2>/dev/null | while read -r part; do rm -f "\${part%-*}"*; done
ollama serve &
server=$!
until ollama list >/dev/null 2>&1; do kill -0 "$server"; sleep 1; done
for model in $MODELS; do
  { ollama pull "$model" 2>&1 || touch "$HOME/failed"; } | tail -c 2000 | sed -n '/Error: /,$p' | sed 's/.*Error: //' | tee -a "$REASON_FILE"
done
if rm "$HOME/failed" 2>/dev/null; then exit 1; fi
`;

/** Only one node can attach the volume, and the server gets its memory first. */
const withServer = {
  labelSelector: { matchLabels: { ...inferenceLabels } },
  topologyKey: "kubernetes.io/hostname",
};

/** Job that downloads missing and changed models. */
export function pullSpec({
  models,
  version,
}: Pick<Inference, "models" | "version">): k8s.types.input.batch.v1.JobSpec {
  return {
    // The kubelet tries again within five minutes, without end. A retry continues the download.
    backoffLimit: 1_000_000,
    template: {
      spec: {
        ...sharedPodSpec,
        restartPolicy: "OnFailure",
        affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [withServer] } },
        containers: [
          {
            name: "pull",
            image: imageOf(version),
            command: ["/bin/sh", "-c", pullScript],
            env: variables({
              ...sharedVariables,
              // Otherwise it deletes the partial downloads of the other model server.
              OLLAMA_NOPRUNE: "1",
              REASON_FILE: "/dev/termination-log",
              MODELS: models.map(({ name }) => name).join(" "),
            }),
            resources: resourcesOf(jobs.modelPull),
            securityContext: containerSecurityContext,
            volumeMounts: modelMounts,
          },
        ],
        volumes: modelVolumes,
      },
    },
  };
}
