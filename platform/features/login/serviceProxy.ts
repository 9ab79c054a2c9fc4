import type { Plan } from "../../../config/model/plans/plan";
import { containerSecurity } from "../../../base/kubernetes/containerSecurity";
import {
  deploymentObject,
  kubernetesObject,
  type PlannedObject,
} from "../../../base/kubernetes/object";
import { secretVariable } from "../../../base/kubernetes/secretVariable";
import { placementOf } from "../../../config/model/nodes/placement";
import type { CoreSettings } from "../../../config/sections/settings";
import { onSite } from "../../../config/names/siteLabel";
import type { Client } from "./clients";
import { ingressPolicy } from "./network";
import { proxyOf } from "./proxy";
import { namespace, proxyPodsOf, type ProxyRequest } from "./requests";

/** A proxy of its own pod, in front of the Service of another feature. */
export function serviceProxy(
  { client: id, hostname, service, open }: ProxyRequest,
  client: Client,
  core: CoreSettings,
): Required<Pick<Plan, "objects" | "routes">> {
  const upstream = `http://${service.name}.${service.namespace}.svc:${service.port}`;
  const { container, configMap } = proxyOf(client, upstream, open);
  const { image, args, env, secrets, port, files, memoryMiB } = container;
  const { labels } = proxyPodsOf(id);
  const name = `proxy-${id}`;
  const metadata = { name, namespace };
  const annotations = { "secret.reloader.stakater.com/reload": files.secret };
  const sources = [{ configMap: { name: files.configMap } }, { secret: { name: files.secret } }];
  const pod = {
    nodeSelector: onSite(placementOf(core).core),
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    securityContext: { runAsNonRoot: true, seccompProfile: { type: "RuntimeDefault" } },
    containers: [
      {
        name: container.name,
        image,
        args,
        env: [
          ...Object.entries(env).map(([key, value]) => ({ name: key, value })),
          ...Object.entries(secrets).map(([key, secret]) => secretVariable(key, secret)),
        ],
        ports: [{ containerPort: port }],
        readinessProbe: { httpGet: { path: "/oauth2/ping", port } },
        resources: {
          requests: { cpu: "10m", memory: `${memoryMiB}Mi` },
          limits: { memory: `${2 * memoryMiB}Mi` },
        },
        securityContext: containerSecurity({ writableRoot: true }),
        volumeMounts: [{ name: "files", mountPath: files.directory, readOnly: true }],
      },
    ],
    volumes: [{ name: "files", projected: { sources } }],
  };
  const objects: readonly PlannedObject[] = [
    ingressPolicy(name, labels, port),
    { ...configMap, metadata: { ...configMap.metadata, namespace } },
    deploymentObject({ ...metadata, annotations }, labels, pod),
    kubernetesObject({
      apiVersion: "v1",
      kind: "Service",
      metadata,
      spec: { selector: labels, ports: [{ name: "http", port: 80, targetPort: port }] },
    }),
  ];
  return {
    objects,
    routes: [{ hostname, namespace, service: name, port: 80, pods: { labels, port } }],
  };
}
