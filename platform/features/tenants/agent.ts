import { privateRoots } from "../../../config/model/network/trustedRoots";
import { ciliumPolicy } from "../../../base/kubernetes/ciliumPolicy";
import { containerSecurity, nonRootPod } from "../../../base/kubernetes/containerSecurity";
import {
  deploymentObject,
  kubernetesObject,
  type PlannedObject,
} from "../../../base/kubernetes/object";
import { rbacGroup } from "../../../base/kubernetes/roles";
import { dns, tcp } from "../../../config/names/networkRules";
import { isAddress } from "../../../config/model/cluster/hostnames";
import type { CoreSettings } from "../../../config/sections/settings";
import { onSite } from "../../../config/names/siteLabel";
import { inNamespace, type Tenant, writeVerbs } from "./requests";
import { bindingOf } from "./role";

/*
 * The GitLab agent of a tenant. Jobs act as its ServiceAccount. It runs in the tenant's namespace, because
 * its Lease is in its own one, and a job could change the Leases of other agents there.
 */

const image = "registry.gitlab.com/gitlab-org/cluster-integration/gitlab-agent/agentk:v19.5.0";
export const agentSize = { millicores: 10, requestMiB: 64, limitMiB: 256 } as const;
/** Of all its objects. */
export const agentName = "hybrid-gitlab-agent";

/** The key below `apps:` that has its token. */
export const agentTokenOf = ({ name }: Tenant): string => `gitlab-agent-${name}`;

/** For its leader election, which it also holds with one pod. */
export const agentRole: PlannedObject = kubernetesObject({
  apiVersion: `${rbacGroup}/v1`,
  kind: "ClusterRole",
  metadata: { name: agentName },
  rules: [{ apiGroups: ["coordination.k8s.io"], resources: ["leases"], verbs: writeVerbs }],
});

const hosted = "https://gitlab.com";

/** The address of the agent server. The default is that of GitLab's Linux package and image. */
const serverOf = ({ gitlabAgentServer }: Tenant, origin: string): string =>
  gitlabAgentServer ??
  (origin === hosted
    ? "wss://kas.gitlab.com"
    : `wss://${new URL(origin).host}/-/kubernetes-agent/`);

/** The API server, and the agent server, which can be in the LAN. */
function egressRules(server: string) {
  const { hostname, port } = new URL(server);
  // Cilium learns the addresses of host names only from queries that a DNS rule matches.
  const toPorts = dns.toPorts.map((portRule) => ({
    ...portRule,
    rules: { dns: [{ matchPattern: "*" }] },
  }));
  const host = isAddress(hostname)
    ? { toCIDR: [`${hostname}/32`] }
    : { toFQDNs: [{ matchName: hostname }] };
  return [
    { toEntities: ["kube-apiserver"], toPorts: [tcp(6443)] },
    { ...dns, toPorts },
    { ...host, toPorts: [tcp(Number(port || 443))] },
  ];
}

function podOf(tenant: Tenant, server: string, hasRoots: boolean) {
  const fields = {
    POD_NAMESPACE: "metadata.namespace",
    POD_NAME: "metadata.name",
    POD_IP: "status.podIP",
    SERVICE_ACCOUNT_NAME: "spec.serviceAccountName",
  };
  const sources = [
    { secret: { name: agentName } },
    ...(hasRoots ? [{ configMap: { name: agentName } }] : []),
  ];
  const container = {
    name: "agentk",
    image,
    args: [
      "--token-file=/etc/agentk/token",
      `--kas-address=${server}`,
      ...(hasRoots ? ["--kas-ca-cert-file=/etc/agentk/ca.crt"] : []),
    ],
    env: [
      ...Object.entries(fields).map(([name, fieldPath]) => ({
        name,
        valueFrom: { fieldRef: { fieldPath } },
      })),
      // Container scanning needs rights in the whole cluster.
      { name: "OCS_ENABLED", value: "false" },
    ],
    readinessProbe: { httpGet: { path: "/readiness", port: 8080 } },
    livenessProbe: {
      httpGet: { path: "/liveness", port: 8080 },
      initialDelaySeconds: 15,
      periodSeconds: 20,
    },
    resources: {
      requests: { cpu: `${agentSize.millicores}m`, memory: `${agentSize.requestMiB}Mi` },
      limits: { memory: `${agentSize.limitMiB}Mi` },
    },
    securityContext: containerSecurity({ writableRoot: true }),
    volumeMounts: [{ name: "files", mountPath: "/etc/agentk", readOnly: true }],
  };
  return {
    serviceAccountName: agentName,
    nodeSelector: onSite(tenant.site),
    enableServiceLinks: false,
    securityContext: nonRootPod(65_532),
    containers: [container],
    volumes: [{ name: "files", projected: { sources } }],
  };
}

export function agentOf(tenant: Tenant, core: CoreSettings): readonly PlannedObject[] {
  if (tenant.gitlab === undefined) return [];
  const { origin } = tenant.gitlab;
  const server = serverOf(tenant, origin);
  const roots = origin === hosted ? undefined : privateRoots(core.certificates);
  const metadata = inNamespace(tenant, "gitlab-agent");
  const labels = { "app.kubernetes.io/name": agentName };
  const annotations = {
    "secret.reloader.stakater.com/reload": agentName,
    "configmap.reloader.stakater.com/reload": agentName,
    // No run waits for a tenant's quota, token or GitLab.
    "pulumi.com/skipAwait": "true",
  };
  return [
    kubernetesObject({ apiVersion: "v1", kind: "ServiceAccount", metadata }),
    bindingOf(tenant, agentName, [{ kind: "ServiceAccount", name: agentName }]),
    ...(roots === undefined
      ? []
      : [
          kubernetesObject({
            apiVersion: "v1",
            kind: "ConfigMap",
            metadata,
            data: { "ca.crt": roots },
          }),
        ]),
    ciliumPolicy({
      metadata,
      spec: { endpointSelector: { matchLabels: labels }, egress: egressRules(server) },
    }),
    deploymentObject(
      { ...metadata, annotations },
      labels,
      podOf(tenant, server, roots !== undefined),
      {
        // The quota has room for one pod.
        strategy: { type: "Recreate" },
      },
    ),
  ];
}
