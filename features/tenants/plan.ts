import { savedByServer } from "../../config/backups/savedByServer";
import type { EnabledSection } from "../../config/features/feature";
import type { Plan, PlannedObject } from "../../config/features/plan";
import { contentsOf, type Received } from "../../config/features/requests";
import type { CoreSettings } from "../../config/schema";
import { tenantAccount } from "../gitops/requests";
import { type KubectlRequest, oidcPrefix } from "../login/requests";
import { agentName, agentOf, agentRole, agentTokenOf } from "./agent";
import { backupPriorityClass, defaults } from "./defaults";
import { guards } from "./guards";
import { limitsOf, storageClasses } from "./namespace";
import { repositoryOf } from "./repository";
import {
  completeTenants,
  type RoleRule,
  type Tenant,
  tenantAnnotations,
  tenantLabel,
} from "./requests";
import { bindingOf, roleName, tenantRole } from "./role";
import { backupAccess } from "./savedObjects";
import type { Tenants } from "./schema";

/** The people, the agent and Flux have the same rights. */
const accessOf = (tenant: Tenant): PlannedObject =>
  bindingOf(tenant, roleName, [
    { kind: "Group", name: oidcPrefix + tenant.group },
    ...(tenant.gitlab ? [{ kind: "ServiceAccount", name: agentName } as const] : []),
    ...(tenant.git ? [{ kind: "ServiceAccount", name: tenantAccount } as const] : []),
  ]);

function summaryOf(tenants: readonly Tenant[], hasLogin: boolean): readonly string[] {
  const memoryGiB = tenants.reduce((sum, tenant) => sum + tenant.memoryGiB, 0);
  const locked = tenants.filter(({ git, gitlab }) => !hasLogin && !git && !gitlab);
  const names = (list: readonly Tenant[]): string => list.map(({ name }) => name).join(", ");
  return [
    `Tenants can request ${Number(memoryGiB.toFixed(2))} GiB that the other pods leave free: ${names(tenants) || "none"}`,
    ...(locked.length > 0
      ? [`No access without hybrid:login, gitlab or git: ${names(locked)}`]
      : []),
  ];
}

export function planTenants(
  own: Tenants,
  core: CoreSettings,
  received: Received<"tenants">,
  enabled: readonly EnabledSection[] = [],
): Plan {
  const tenants = completeTenants(own, core);
  const requests = contentsOf(received);
  const routesFrom = requests.flatMap((one) => one.routesFrom ?? []);
  const role = tenantRole(requests.flatMap(({ rules = [] }) => rules));
  const withAgent = tenants.filter(({ gitlab }) => gitlab !== undefined);
  const byNamespace = (values: (tenant: Tenant) => Record<string, string>) =>
    Object.fromEntries(tenants.map((tenant) => [tenant.namespace, values(tenant)]));
  const kubectl: KubectlRequest = { mode: "kubectl", groups: tenants.map(({ group }) => group) };
  return {
    namespaces: tenants.map(({ namespace }) => namespace),
    namespaceLabels: byNamespace(({ name }) => ({
      [tenantLabel]: name,
      "pod-security.kubernetes.io/enforce": "restricted",
      // Warnings are about templates, which lack the defaults of their pods.
      "pod-security.kubernetes.io/warn": "baseline",
    })),
    namespaceAnnotations: byNamespace(({ listeners, site }) => ({
      [tenantAnnotations.hostnames]: listeners.join(","),
      [tenantAnnotations.site]: site,
      [tenantAnnotations.storageClass]: storageClasses[site],
    })),
    followsBulkSite: own.some(({ site }) => site === undefined),
    // No tenant has access without them, not even while it is added or removed.
    prerequisites: [
      ...defaults,
      ...guards,
      ...(core.backup === undefined ? [] : [backupPriorityClass]),
      role,
      ...(core.backup === undefined
        ? []
        : backupAccess(tenants, role["rules"] as readonly RoleRule[])),
      ...(withAgent.length > 0 ? [agentRole] : []),
      ...limitsOf(tenants, core, requests),
    ],
    objects: tenants.flatMap((one) => [
      accessOf(one),
      ...agentOf(one, core),
      ...repositoryOf(one, core),
    ]),
    tenantListeners: tenants.flatMap(({ name, namespace, listeners }) =>
      listeners.map((hostname) => ({
        hostname,
        tenant: name,
        namespaces: [namespace, ...routesFrom],
      })),
    ),
    data: tenants
      .filter(({ storageGiB }) => storageGiB > 0)
      .map(({ name, namespace, storageGiB }) => ({
        name: `volumes of the tenant ${name}`,
        kind: "volume",
        namespace,
        sizeGiB: storageGiB,
        backup: savedByServer(core, namespace),
      })),
    storedSecrets: withAgent.map(agentTokenOf),
    // The request to GitOps only makes this feature follow it.
    asks: { login: [kubectl], gitops: tenants.flatMap(({ name, git }) => (git ? [name] : [])) },
    kept: "The routes that tenants have left can then take your host names. To prevent that, delete their namespaces first, or keep hybrid:tenants: [].",
    keptParts: Object.fromEntries(
      tenants.map(({ name, namespace }) => [
        name,
        `Its access and its host names end. Its pods, volumes and Secrets stay, with quota and isolation. To delete them: kubectl delete namespace ${namespace}`,
      ]),
    ),
    summary: summaryOf(
      tenants,
      enabled.some(({ key }) => key === "login"),
    ),
  };
}
