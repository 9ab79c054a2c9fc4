import type * as k8s from "@pulumi/kubernetes";
import type { AppExtension, AppProxy } from "../../../config/model/plans/plan";
import type { App } from "../model/apps";
import { commandLine, containerSecurity, environment, memory } from "./container";

/* The container that a feature puts in front of an application. */

type Container = k8s.types.input.core.v1.Container;

export const variables = (values: App["env"]) =>
  environment(Object.entries(values).map(([name, value]) => ({ name, value: String(value) })));

const featureVariables = ({ env = {}, secrets = {} }: Pick<AppExtension, "env" | "secrets">) => [
  ...environment(Object.entries(secrets).map(([name, secret]) => ({ name, secret }))),
  ...variables(env),
];

/** Requests still arrive for a moment after the pod has left the Service. */
export const drainDelay = { preStop: { sleep: { seconds: 5 } } };

const proxyFiles = "proxy-files";

export const proxyVolumes = (files: AppProxy["files"]) =>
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
export const proxyContainer = (app: App, proxy: AppProxy): Container => ({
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
