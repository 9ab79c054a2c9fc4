import { savedByServer } from "../../backups/model/savedByServer";
import type { EnabledSection } from "../../plans/feature";
import type { Plan, PlannedRelease } from "../../../config/model/plans/plan";
import { ciliumPolicy } from "../../../base/kubernetes/ciliumPolicy";
import { nonRootPod } from "../../../base/kubernetes/containerSecurity";
import { kubernetesObject, type PlannedObject } from "../../../base/kubernetes/object";
import { tcp } from "../../../config/names/networkRules";
import { placementOf } from "../../../config/model/nodes/placement";
import type { CoreSettings, Site } from "../../../config/sections/settings";
import { onSite } from "../../../config/names/siteLabel";
import type { BucketRequest } from "../buckets/requests";
import { operatorRequest } from "../postgres/requests";
import { type Tenant, type TenantRequest, tenantsOf, writeVerbs } from "../tenants/requests";
import { crossplane, namespace } from "./chart";
import { guard } from "./guard";
import { bucket } from "./kinds/bucket";
import { database, keepDatabases } from "./kinds/database";
import { group, type Kind, kindObjects, pluralOf } from "./kinds/kind";
import { clientActivation, keycloakOf, loginClient, providerConfig } from "./kinds/loginClient";
import { keycloakProvider, packageObjects, podsOf, restricted, templating } from "./packages";
import type { SelfService } from "./schema";

function release(site: Site): PlannedRelease {
  const nodeSelector = onSite(site);
  const pod = nonRootPod(65_532);
  return {
    chart: crossplane,
    values: {
      nodeSelector,
      rbacManager: { nodeSelector },
      // The default activates every kind of a provider.
      provider: { defaultActivations: [] },
      // Its only webhook protects objects that are in use, and would outlast the release.
      webhooks: { enabled: false },
      podSecurityContextCrossplane: pod,
      podSecurityContextRBACManager: pod,
      securityContextCrossplane: restricted,
      securityContextRBACManager: restricted,
    },
  };
}

/** Only Crossplane calls the function. The API servers call the conversion webhook of a provider. */
const networkPolicy: PlannedObject = ciliumPolicy({
  metadata: { name: "crossplane", namespace },
  spec: {
    endpointSelector: {},
    ingress: [
      { fromEndpoints: [{}] },
      { fromEntities: ["kube-apiserver", "host", "remote-node"], toPorts: [tcp(9443)] },
    ],
  },
});

const composerRole = (kinds: readonly Kind[]): PlannedObject =>
  kubernetesObject({
    apiVersion: "rbac.authorization.k8s.io/v1",
    kind: "ClusterRole",
    metadata: {
      name: "hybrid-self-service",
      labels: { "rbac.crossplane.io/aggregate-to-crossplane": "true" },
    },
    rules: kinds.flatMap(({ composes }) =>
      composes.map((rule) => ({ ...rule, verbs: writeVerbs })),
    ),
  });

/** A tenant gets the kind, and none of those that it composes. */
const tenantRequest = (kind: Kind): TenantRequest => ({
  ...kind.tenants,
  rules: [{ apiGroups: [group], resources: [pluralOf(kind)], verbs: writeVerbs }],
  quota: { [`count/${pluralOf(kind)}.${group}`]: String(kind.most), ...kind.tenants?.quota },
});

const bucketRequest = (tenant: Tenant, { bucketGiB }: SelfService): BucketRequest => ({
  namespace: tenant.namespace,
  prefix: tenant.name,
  sizeGiB: bucketGiB,
  gitlab: tenant.gitlab && { origin: tenant.gitlab.origin, path: tenant.gitlab.path },
});

export function planSelfService(
  own: SelfService,
  core: CoreSettings,
  _: unknown,
  enabled?: readonly EnabledSection[],
): Plan {
  const site = placementOf(core).bulkSite;
  const keycloak = own.loginClient ? keycloakOf(enabled) : undefined;
  const kinds = [
    ...(own.database ? [database] : []),
    ...(own.bucket ? [bucket] : []),
    ...(keycloak ? [loginClient(keycloak)] : []),
  ];
  return {
    namespaces: [namespace],
    namespaceLabels: { [namespace]: { "pod-security.kubernetes.io/enforce": "restricted" } },
    // They are removed after Crossplane.
    prerequisites: [networkPolicy, composerRole(kinds), ...keepDatabases, ...guard(kinds)],
    releases: [release(site)],
    objects: [
      ...packageObjects(templating, site),
      ...(keycloak
        ? [clientActivation, ...packageObjects(keycloakProvider, site), providerConfig]
        : []),
      ...kinds.flatMap(kindObjects),
    ],
    operatorPods: [templating, ...(keycloak ? [keycloakProvider] : [])].map(podsOf),
    asks: {
      tenants: kinds.map(tenantRequest),
      postgres: own.database ? [operatorRequest] : [],
      buckets: own.bucket
        ? tenantsOf(enabled, core).map((tenant) => bucketRequest(tenant, own))
        : [],
    },
    data: (own.database ? tenantsOf(enabled, core) : []).map((tenant) => ({
      name: `databases of the tenant ${tenant.name}`,
      kind: "database",
      namespace: tenant.namespace,
      backup: savedByServer(core, tenant.namespace),
    })),
    summary: [`Tenants can create: ${kinds.map(({ kind }) => kind).join(", ")}`],
    kept: "The databases and buckets of the tenants keep their data. Their Secrets, sites and login clients are deleted.",
  };
}
