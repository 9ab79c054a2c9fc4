import type * as k8s from "@pulumi/kubernetes";
import type { AppExtension, AppProxy } from "../../config/features/plan";
import { portsOf } from "../../config/planning/appPorts";
import type { App } from "../../config/planning/apps";
import { hybridPlacement } from "../../config/planning/placement";
import { resolvedAtHome } from "../home/resolver";
import { atHome, noEvictionTolerations, onVps, onWorkloadNodes } from "../platform/placement";
import { deploymentStrategy } from "./deployment";
import { escapeDollars } from "./expansion";
import { fileKey, filesName, labelsOf, programSecret, pullSecret, volumeName } from "./names";
import { sharedMounts, sharedVolumes } from "./sharedVolume";

export { deploymentOptions } from "./deployment";

type Container = k8s.types.input.core.v1.Container;
type PodSpec = k8s.types.input.core.v1.PodSpec;

/** Affinity to the nodes of a site in a hybrid cluster. */
export const placement: Readonly<Record<App["site"], object>> = { vps: onVps, home: atHome };

/** Affinity of the pods of an application. */
export const affinityOf = (app: App): object =>
  onWorkloadNodes(app.site, app.placement ?? hybridPlacement);

const variables = (values: App["env"]) =>
  Object.entries(values).map(([name, value]) => ({ name, value: escapeDollars(String(value)) }));

const commandLine = ({ command, args }: Pick<App, "command" | "args">): Partial<Container> => ({
  ...(command && { command: command.map((text) => escapeDollars(text)) }),
  ...(args && { args: args.map((text) => escapeDollars(text)) }),
});

const secretVariables = ({ name: app, secrets }: App) =>
  Object.entries(secrets).map(([name, source]) => {
    const secretKeyRef =
      "vault" in source ? { name: app, key: source.vault } : { name: programSecret, key: name };
    return { name, valueFrom: { secretKeyRef } };
  });

/** They come first, so that `$(NAME)` in the owner's variables can refer to them. */
const featureVariables = ({
  env = {},
  secrets = {},
}: Pick<AppExtension, "env" | "secrets"> = {}) => [
  ...Object.entries(secrets).map(([name, secretKeyRef]) => ({ name, valueFrom: { secretKeyRef } })),
  ...variables(env),
];

const memory = (requestMiB: number, limitMiB: number) => ({
  requests: { memory: `${requestMiB}Mi` },
  limits: { memory: `${limitMiB}Mi` },
});

const mounts = ({ volumes, files, ...app }: App) => [
  ...sharedMounts(app),
  ...Object.keys(volumes).map((path) => ({ name: volumeName(path), mountPath: path })),
  ...Object.keys(files).map((path) => ({
    name: filesName,
    mountPath: path,
    subPath: fileKey(path),
    readOnly: true,
  })),
];

/** Images that start as root need the capabilities that the baseline standard allows. */
const containerSecurity = ({ podSecurity }: App): Container["securityContext"] =>
  podSecurity === "restricted"
    ? { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } }
    : { allowPrivilegeEscalation: false };

/** Requests still arrive for a moment after the pod has left the Service. */
const drainDelay = { preStop: { sleep: { seconds: 5 } } };

/** Other containers serve the main one until it has finished short requests. `stopSeconds` is at least 10. */
const helperDrainDelay = { preStop: { sleep: { seconds: 8 } } };

const probedPort = (app: App): number | undefined =>
  app.port ?? portsOf(app).find(({ protocol }) => protocol === "tcp")?.port;

/** No liveness probe: a path that also checks a database would restart pods that work. */
function probes(app: App): Partial<Container> {
  const { health, startSeconds } = app;
  const port = probedPort(app);
  if (port === undefined) return {};
  const check =
    health === undefined ? { tcpSocket: { port } } : { httpGet: { path: health, port } };
  const periodSeconds = 5;
  const timeoutSeconds = 5;
  return {
    ports: [{ containerPort: port }],
    startupProbe: {
      ...check,
      periodSeconds,
      // The default of one second is enough for a connection, but not for every health path.
      ...(health !== undefined && { timeoutSeconds }),
      failureThreshold: Math.ceil(startSeconds / periodSeconds),
    },
    readinessProbe: { ...check, periodSeconds: 10, timeoutSeconds },
    lifecycle: drainDelay,
  };
}

function mainContainer(app: App): Container {
  const { name, image, env, cpuCores, memoryMiB, memoryLimitMiB } = app;
  const { requests, limits } = memory(memoryMiB, memoryLimitMiB);
  return {
    name,
    image,
    ...commandLine(app),
    env: [...featureVariables(app.extension), ...variables(env), ...secretVariables(app)],
    resources: { requests: { ...requests, cpu: `${Math.round(cpuCores * 1000)}m` }, limits },
    ...probes(app),
    securityContext: containerSecurity(app),
    volumeMounts: mounts(app),
  };
}

function otherContainer(app: App, container: App["containers"][number]): Container {
  const { name, image = app.image, command, args, env = {}, memoryMiB, sidecar } = container;
  return {
    name,
    image,
    ...commandLine({ command, args }),
    env: variables(env),
    resources: memory(memoryMiB, 2 * memoryMiB),
    securityContext: containerSecurity(app),
    volumeMounts: mounts(app),
    ...(sidecar === true
      ? { restartPolicy: "Always" }
      : probedPort(app) !== undefined && { lifecycle: helperDrainDelay }),
  };
}

const otherContainers = (app: App, areSidecars: boolean): Container[] =>
  app.containers
    .filter(({ sidecar = false }) => sidecar === areSidecars)
    .map((container) => otherContainer(app, container));

const proxyFiles = "proxy-files";

const proxyVolumes = (files: AppProxy["files"]) =>
  files === undefined
    ? []
    : [
        {
          name: proxyFiles,
          projected: {
            sources: [{ configMap: { name: files.configMap } }, { secret: { name: files.secret } }],
          },
        },
      ];

/** It has neither the volumes nor the variables of the application. */
const proxyContainer = (app: App, proxy: AppProxy): Container => ({
  name: proxy.name,
  image: proxy.image,
  ...commandLine({ args: proxy.args && [...proxy.args] }),
  env: featureVariables(proxy),
  resources: memory(proxy.memoryMiB, 2 * proxy.memoryMiB),
  ports: [{ containerPort: proxy.port }],
  readinessProbe: { tcpSocket: { port: proxy.port }, periodSeconds: 10, timeoutSeconds: 5 },
  lifecycle: drainDelay,
  securityContext: containerSecurity(app),
  ...(proxy.files && {
    volumeMounts: [{ name: proxyFiles, mountPath: proxy.files.directory, readOnly: true }],
  }),
});

const setupContainer = (app: App, script: string): Container => ({
  name: `${app.name}-setup`,
  image: app.image,
  ...commandLine({ command: ["/bin/sh", "-c", script] }),
  env: variables(app.env),
  resources: memory(16, 64),
  securityContext: containerSecurity(app),
  volumeMounts: mounts(app),
});

/** User of the processes and owner of the volumes. An image that starts as root sets the owner itself. */
export const runsAs = ({ user }: App) => ({
  ...(user !== undefined && { runAsUser: user, runAsGroup: user }),
  ...(user !== undefined && user > 0 && { fsGroup: user, fsGroupChangePolicy: "OnRootMismatch" }),
});

function podSpec(app: App): PodSpec {
  const { name, podSecurity, replicas, stopSeconds, volumes, files } = app;
  const proxy = app.extension?.proxy;
  const spread = {
    maxSkew: 1,
    topologyKey: "kubernetes.io/hostname",
    whenUnsatisfiable: "ScheduleAnyway",
    labelSelector: { matchLabels: labelsOf(name) },
  };
  const initContainers = [
    ...(app.setupScript === undefined ? [] : [setupContainer(app, app.setupScript)]),
    ...otherContainers(app, true),
  ];
  return {
    affinity: affinityOf(app),
    ...(app.home && resolvedAtHome(name, app.home)),
    ...(app.home?.staysOnNode && { tolerations: [...noEvictionTolerations] }),
    ...(replicas > 1 && { topologySpreadConstraints: [spread] }),
    automountServiceAccountToken: false,
    // A Service 'paperless' would set PAPERLESS_PORT to an URL, which the program of that name rejects.
    enableServiceLinks: false,
    terminationGracePeriodSeconds: stopSeconds,
    ...(app.pullSecret && { imagePullSecrets: [{ name: pullSecret }] }),
    securityContext: {
      runAsNonRoot: podSecurity === "restricted",
      seccompProfile: { type: "RuntimeDefault" },
      ...runsAs(app),
    },
    ...(initContainers.length > 0 && { initContainers }),
    containers: [
      mainContainer(app),
      ...otherContainers(app, false),
      ...(proxy ? [proxyContainer(app, proxy)] : []),
    ],
    volumes: [
      ...sharedVolumes(app),
      ...proxyVolumes(proxy?.files),
      ...Object.keys(volumes).map((path) => ({
        name: volumeName(path),
        persistentVolumeClaim: { claimName: volumeName(path) },
      })),
      ...(Object.keys(files).length > 0
        ? [{ name: filesName, configMap: { name: filesName } }]
        : []),
    ],
  };
}

/** Annotations of pods, which restart them when they change. */
type Annotations = NonNullable<k8s.types.input.meta.v1.ObjectMeta["annotations"]>;

const templateOf = (app: App, annotations: Annotations, spec: PodSpec) => ({
  metadata: { labels: labelsOf(app.name), annotations },
  spec,
});

export const deploymentSpec = (
  app: App,
  annotations: Annotations,
): k8s.types.input.apps.v1.DeploymentSpec => ({
  replicas: app.replicas,
  strategy: deploymentStrategy(app),
  selector: { matchLabels: labelsOf(app.name) },
  template: templateOf(app, annotations, podSpec(app)),
});

export const cronJobSpec = (
  app: App & { readonly schedule: string },
  annotations: Annotations,
): k8s.types.input.batch.v1.CronJobSpec => ({
  schedule: app.schedule,
  timeZone: "Etc/UTC",
  concurrencyPolicy: "Forbid",
  startingDeadlineSeconds: 600,
  jobTemplate: {
    spec: {
      backoffLimit: 3,
      template: templateOf(app, annotations, { ...podSpec(app), restartPolicy: "OnFailure" }),
    },
  },
});
