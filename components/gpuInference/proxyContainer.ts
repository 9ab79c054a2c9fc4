import type * as k8s from "@pulumi/kubernetes";
import { containers } from "../../catalog/containers";
import { resourcesOf } from "../../catalog/values";
import type { CoreLogin } from "../../config/model/plans/coreLogin";
import { containerSecurity } from "../../base/kubernetes/containerSecurity";
import {
  keySecrets,
  metricsPort,
  oauth2Secret,
  proxyConfigMap,
  proxyPort,
  reportMount,
} from "./names";
import { images } from "../../catalog/images";
import { oauth2ProxyContainer } from "./oauth2Proxy";
import { keyDirectories } from "./proxy/keyScript";
import { healthPaths } from "./proxy/routes";
import { directories, fileNames, type Proxy } from "./proxyFiles";

type Container = k8s.types.input.core.v1.Container;
type Volume = k8s.types.input.core.v1.Volume;

/** The nginx user of the nginx image. Caddy runs with the same id. */
const user = 101;

const roles = ["client", "admin"] as const;

export const proxyVolumes = ({ kind }: Proxy, login?: CoreLogin): Volume[] => [
  { name: "proxy", configMap: { name: proxyConfigMap } },
  ...(kind === "oauth2-proxy"
    ? [
        {
          name: "oauth2",
          secret: { secretName: login?.secret.name ?? oauth2Secret, defaultMode: 0o440 },
        },
      ]
    : roles.map((role) => ({
        name: keyDirectories[role],
        secret: { secretName: keySecrets[role], defaultMode: 0o440 },
      }))),
  { name: "state", emptyDir: { sizeLimit: "1Gi" } },
  { name: reportMount.name, emptyDir: {} },
];

const imageAndCommand = ({ kind }: Proxy): Pick<Container, "image" | "command"> => {
  const file = (name: string): string => `${directories.files}/${name}`;
  return kind === "caddy"
    ? { image: images.caddy, command: ["caddy", "run", "--config", file(fileNames.caddy)] }
    : { image: images.nginx, command: ["nginx", "-e", "stderr", "-c", file(fileNames.nginx)] };
};

/** The proxy, and oauth2-proxy if it is configured. */
export const proxyContainers = (proxy: Proxy, hostname: string, login?: CoreLogin): Container[] => [
  {
    name: "proxy",
    ...imageAndCommand(proxy),
    env: [{ name: "HOME", value: directories.state }],
    ports: [
      { name: "http", containerPort: proxyPort, protocol: "TCP" },
      { name: "metrics", containerPort: metricsPort, protocol: "TCP" },
    ],
    livenessProbe: {
      httpGet: { path: healthPaths.alive, port: proxyPort },
      periodSeconds: 10,
      timeoutSeconds: 5,
    },
    readinessProbe: {
      httpGet: { path: healthPaths.ready, port: proxyPort },
      periodSeconds: 10,
      timeoutSeconds: 5,
    },
    resources: resourcesOf(containers.inferenceProxy),
    securityContext: {
      runAsUser: user,
      runAsGroup: user,
      // The Caddy binary has this file capability. Without it in the bounding set, `exec` fails.
      ...containerSecurity(proxy.kind === "caddy" ? { capabilities: ["NET_BIND_SERVICE"] } : {}),
    },
    volumeMounts: [
      { name: "proxy", mountPath: directories.files, readOnly: true },
      // Mounted as directories: Kubernetes does not update files that are mounted with `subPath`.
      ...(proxy.kind === "oauth2-proxy" ? [] : roles).map((role) => ({
        name: keyDirectories[role],
        mountPath: `${directories.keys}/${keyDirectories[role]}`,
        readOnly: true,
      })),
      { name: "state", mountPath: directories.state },
      { ...reportMount, readOnly: true },
    ],
  },
  ...(proxy.kind === "oauth2-proxy" ? [oauth2ProxyContainer(proxy, hostname, login)] : []),
];
