import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import * as random from "@pulumi/random";
import { registryCaches, registryLogin } from "../../../catalog/registry";
import { ciliumPolicy } from "../../../base/kubernetes/ciliumPolicy";
import { registryOf } from "../../../config/model/nodes/mirrors";
import type { Settings } from "../../../config/sections/settings";
import { operatorObject } from "../../../components/shared/kubernetes/operatorObject";
import { labelsOf } from "./appNames";

export const registryOutsideStackFile = (): pulumi.RunError =>
  new pulumi.RunError(
    "use: registry: expected it in hybrid:apps, which sets the mirrors of the nodes, got it in an App. Fix: move the entry there",
  );

export interface RegistryCredentials {
  readonly password: pulumi.Output<string>;
  /** For the registry, and for the applications that have images in it. */
  readonly configSecrets: Readonly<Record<string, pulumi.Output<string>>>;
}

/** Creates the password of the ready-made registry, if the cluster has one. */
export function registryCredentials(
  name: string,
  { apps }: Pick<Settings, "apps">,
  opts?: pulumi.CustomResourceOptions,
): RegistryCredentials | undefined {
  if (registryOf(apps) === undefined) return undefined;
  const created = new random.RandomPassword(name, { length: 32, special: false }, opts);
  const password = pulumi.secret(created.result);
  const configSecrets = {
    [registryLogin.passwordKey]: password,
    [registryLogin.hashKey]: pulumi.secret(created.bcryptHash),
  };
  return { password, configSecrets };
}

/** Opens the caches, which have no login, to the nodes and to no other client. */
export function openRegistryCaches(
  name: string,
  namespace: string,
  opts: pulumi.CustomResourceOptions,
): void {
  const metadata = { name: `${namespace}-caches`, namespace };
  const ports = registryCaches.map(({ port }) => ({ port: String(port), protocol: "TCP" }));
  operatorObject(
    `${name}-caches-policy`,
    ciliumPolicy({
      ...metadata,
      spec: {
        endpointSelector: { matchLabels: labelsOf(namespace) },
        ingress: [{ fromEntities: ["host", "remote-node"], toPorts: [{ ports }] }],
      },
    }),
    opts,
  );
  new k8s.core.v1.Service(
    `${name}-caches`,
    {
      metadata: { ...metadata, annotations: { "pulumi.com/skipAwait": "true" } },
      spec: {
        type: "NodePort",
        selector: labelsOf(namespace),
        ports: registryCaches.map(({ name: cache, port }) => ({
          name: cache,
          protocol: "TCP",
          port,
          targetPort: port,
          nodePort: port,
        })),
      },
    },
    opts,
  );
}
