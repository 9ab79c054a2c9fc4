import type { EnabledSection } from "../../plans/feature";
import type { EgressRule, IngressRule } from "../../../base/kubernetes/ciliumPolicy";
import { placementOf } from "../../../config/model/nodes/placement";
import type { CoreSettings, Site } from "../../../config/sections/settings";
import { tenantLabel } from "../../../config/names/tenantLabel";
import { type GitlabGroup, gitlabGroupOf } from "./gitlab";
import type { Tenants, TenantSettings } from "./schema";

/* What other features need to serve tenants. */

declare module "../../../config/model/plans/plan" {
  interface Requests {
    readonly tenants: TenantRequest;
  }
}

export { tenantLabel };

/** Selects the namespaces of tenants. */
export const tenantNamespaces = {
  matchExpressions: [{ key: tenantLabel, operator: "Exists" }],
} as const;

/** Annotations of a tenant's namespace, for admission policies. */
export const tenantAnnotations = {
  /** The host names of its listeners, with commas between them: `*.alice.example.org,alice.org`. */
  hostnames: "hybrid.cluster/hostnames",
  site: "hybrid.cluster/site",
  storageClass: "hybrid.cluster/storage-class",
  /** Of its quota, as quantities. */
  memory: "hybrid.cluster/memory",
  cpu: "hybrid.cluster/cpu",
  storage: "hybrid.cluster/storage",
} as const;

/** CEL: an annotation of the tenant's namespace. */
export const annotationCel = (name: keyof typeof tenantAnnotations): string =>
  `namespaceObject.metadata.?annotations[?'${tenantAnnotations[name]}'].orValue('')`;

/** CEL: whether a listener's host name matches another one. As in a certificate, a wildcard matches one label. */
export const matchesCel = (listener: string, hostname: string): string =>
  `(${listener} == ${hostname} || ${hostname}.contains('.') && ${listener} == '*' + ${hostname}.substring(${hostname}.indexOf('.')))`;

/** CEL: whether an expression is a host name of the tenant. */
export const isOwnHostnameCel = (hostname: string): string =>
  `${annotationCel("hostnames")}.split(',').exists(own, ${matchesCel("own", hostname)})`;

/** A tenant can neither write an object whose name begins with this, nor change one with the label. */
export const reservedPrefix = "hybrid-";
export const managedLabel = "hybrid.cluster/managed";

/** The metadata of an object of the platform in the namespace of a tenant. */
export const inNamespace = ({ namespace }: Pick<Tenant, "namespace">, noun: string) => ({
  name: reservedPrefix + noun,
  namespace,
});

/** A tenant with all defaults. */
export interface Tenant extends Omit<TenantSettings, "group" | "site" | "gitlab"> {
  readonly namespace: string;
  readonly group: string;
  readonly site: Site;
  readonly gitlab: GitlabGroup | undefined;
  /** The host names of its listeners, which accept routes from its namespace only. `listenerFor` names them. */
  readonly listeners: readonly string[];
}

export const namespaceOf = (name: string): string => `tenant-${name}`;

export function completeTenants(own: Tenants, core: Pick<CoreSettings, "nodes">): Tenant[] {
  const { bulkSite } = placementOf(core);
  return own.map((tenant) => ({
    ...tenant,
    namespace: namespaceOf(tenant.name),
    group: tenant.group ?? tenant.name,
    site: tenant.site ?? bulkSite,
    gitlab: tenant.gitlab === undefined ? undefined : gitlabGroupOf(tenant.gitlab),
    listeners: [
      ...(tenant.domain === undefined ? [] : [`*.${tenant.domain}`]),
      ...tenant.hostnames,
    ],
  }));
}

/**
 * The tenants of a stack; none while `hybrid:tenants` is off.
 *
 * @param enabled the last argument of `plan`, or `settings.features`
 */
export const tenantsOf = (
  enabled: readonly EnabledSection[] | undefined,
  core: Pick<CoreSettings, "nodes">,
): readonly Tenant[] =>
  completeTenants((enabled?.find(({ key }) => key === "tenants")?.own ?? []) as Tenants, core);

export interface RoleRule {
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly verbs: readonly string[];
}

export const readVerbs = ["get", "list", "watch"] as const;
export const writeVerbs = [...readVerbs, "create", "update", "patch", "delete"] as const;

/**
 * What a feature adds to every tenant. A feature that sends one is created after the namespaces of the tenants.
 * A tenant can read each Secret of its namespace, and can give its pods any label and any ServiceAccount there.
 */
export interface TenantRequest {
  /** Rules of the role. The feature guards the fields of these kinds by its own admission policy. */
  readonly rules?: readonly RoleRule[];
  /** Entries of the ResourceQuota, such as `count/buckets.example.org`. They override those of `role.ts`. */
  readonly quota?: Readonly<Record<string, string>>;
  /** Namespaces of the feature whose routes can use the listeners of the tenants. */
  readonly routesFrom?: readonly string[];
  /** Rules of a CiliumNetworkPolicy for all pods of the namespace. */
  readonly ingress?: readonly IngressRule[];
  readonly egress?: readonly EgressRule[];
}
