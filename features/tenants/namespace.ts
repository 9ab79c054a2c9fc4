import { appsIn } from "../../config/apps/resolved";
import { keepAnnotation, type PlannedObject } from "../../config/features/plan";
import { ciliumPolicy } from "../../config/kubernetes/ciliumPolicy";
import { kubernetesObject } from "../../config/kubernetes/object";
import { dns, ownNameRules, podsOf, publicAddresses, tcp } from "../../config/networkRules";
import { isHomeOnly } from "../../config/planning/homeAccess";
import { placementOf } from "../../config/planning/placement";
import type { CoreSettings } from "../../config/schema";
import { authentikPods } from "../login/requests";
import { agentSize } from "./agent";
import { inNamespace, type Tenant, tenantLabel, type TenantRequest } from "./requests";
import { objectCounts } from "./role";

/* What limits a namespace. It stays when the tenant is removed, because its pods keep running. */

export const storageClasses = { vps: "hcloud-volumes", home: "proxmox" } as const;

const kept = (tenant: Tenant) => ({
  ...inNamespace(tenant, "tenant"),
  annotations: keepAnnotation,
});

function quota(tenant: Tenant, requests: readonly TenantRequest[]): PlannedObject {
  // The agent takes nothing from the tenant.
  const agents = tenant.gitlab === undefined ? 0 : 1;
  const memoryMiB = Math.round(tenant.memoryGiB * 1_024);
  const pods = tenant.pods + agents;
  // In the form that the API server returns.
  const mebibytes = (count: number): string =>
    count % 1_024 ? `${count}Mi` : `${count / 1_024}Gi`;
  const millicores = Math.round(tenant.cpuCores * 1_000) + agents * agentSize.millicores;
  const hard = {
    "requests.memory": mebibytes(memoryMiB + agents * agentSize.requestMiB),
    "limits.memory": mebibytes(2 * memoryMiB + agents * agentSize.limitMiB),
    "requests.cpu": millicores % 1_000 ? `${millicores}m` : String(millicores / 1_000),
    "limits.ephemeral-storage": `${pods}Gi`,
    "requests.storage": tenant.storageGiB === 0 ? "0" : `${tenant.storageGiB}Gi`,
    pods: String(pods),
    // With those that have ended.
    "count/pods": String(pods + 100),
    "services.nodeports": "0",
    "services.loadbalancers": "0",
    ...objectCounts,
    ...Object.fromEntries(requests.flatMap((one) => Object.entries(one.quota ?? {}))),
  };
  return kubernetesObject({
    apiVersion: "v1",
    kind: "ResourceQuota",
    metadata: kept(tenant),
    spec: { hard },
  });
}

/** The quota refuses a container without these values. */
const limitRange = (tenant: Tenant): PlannedObject =>
  kubernetesObject({
    apiVersion: "v1",
    kind: "LimitRange",
    metadata: kept(tenant),
    spec: {
      limits: [
        {
          type: "Container",
          defaultRequest: { cpu: "25m", memory: "128Mi", "ephemeral-storage": "16Mi" },
          default: { memory: "256Mi", "ephemeral-storage": "512Mi" },
        },
      ],
    },
  });

/**
 * For a client on the Gateway's own node, Envoy applies the client's egress policy to the backend pod
 * (cilium#47768). The ingress policies of these pods still deny direct connections.
 */
export function backendRules(core: CoreSettings) {
  const apps = appsIn(core).filter((app) => app.hostnames.length > 0 && !isHomeOnly(app));
  const ofTenants = {
    key: `k8s:io.cilium.k8s.namespace.labels.${tenantLabel}`,
    operator: "Exists",
  };
  return [
    {
      toEndpoints: [{ matchExpressions: [ofTenants] }, ...apps.map(({ name }) => podsOf(name, {}))],
    },
    {
      toEndpoints: [podsOf(authentikPods.namespace, authentikPods.labels)],
      toPorts: [tcp(authentikPods.port)],
    },
  ];
}

function networkPolicy(
  tenant: Tenant,
  core: CoreSettings,
  requests: readonly TenantRequest[],
): PlannedObject {
  const own = [podsOf(tenant.namespace, {})];
  return ciliumPolicy({
    metadata: kept(tenant),
    spec: {
      endpointSelector: {},
      ingress: [
        { fromEndpoints: own },
        // Traffic from the Gateway has this identity.
        { fromEntities: ["ingress"] },
        ...requests.flatMap(({ ingress = [] }) => ingress),
      ],
      egress: [
        { toEndpoints: own },
        dns,
        publicAddresses,
        ...ownNameRules(core.gateway.proxy?.address),
        ...requests.flatMap(({ egress = [] }) => egress),
      ],
      // Spam would have the addresses of the owner.
      egressDeny: [{ toEntities: ["world"], toPorts: [tcp(25)] }],
    },
  });
}

export function limitsOf(
  tenants: readonly Tenant[],
  core: CoreSettings,
  requests: readonly TenantRequest[],
): readonly PlannedObject[] {
  const { entrySite } = placementOf(core);
  const besideGateway = [...requests, { egress: backendRules(core) }];
  return tenants.flatMap((tenant) => [
    quota(tenant, requests),
    limitRange(tenant),
    networkPolicy(tenant, core, tenant.site === entrySite ? besideGateway : requests),
  ]);
}
