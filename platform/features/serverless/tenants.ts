import type { PlannedObject } from "../../../base/kubernetes/object";
import { visitorFilters } from "../../../config/names/visitorHeaders";
import { podsOf, tcp } from "../../../config/names/networkRules";
import {
  gatewayName,
  gatewayNamespace,
  wildcardSuffix,
} from "../../../config/model/network/gatewayListeners";
import {
  fromKnative,
  kourier,
  kourierRule,
  servingNamespace,
  toKourier,
} from "../../apps/model/scaleToZero";
import { readVerbs, type Tenant, type TenantRequest, writeVerbs } from "../tenants/requests";
import { policy } from "./network";
import { keptRevisions } from "./serving";

const apiGroups = ["serving.knative.dev"];
const mostServices = 8;

/** No DomainMapping, which could have any host name, and no kind of Eventing, which could send to any pod. */
export const tenantRequest: TenantRequest = {
  rules: [
    { apiGroups, resources: ["services"], verbs: writeVerbs },
    { apiGroups, resources: ["revisions"], verbs: [...readVerbs, "delete"] },
    { apiGroups, resources: ["routes", "configurations"], verbs: readVerbs },
  ],
  // Each revision has two Services and a Deployment. One more exists during an update.
  quota: {
    "count/services.serving.knative.dev": String(mostServices),
    "count/services": String(40 + mostServices * (1 + 2 * (keptRevisions + 2))),
    "count/deployments.apps": String(30 + mostServices * (keptRevisions + 2)),
  },
  routesFrom: [servingNamespace],
  ingress: fromKnative,
  // The second port is for requests through the Gateway of its own node (cilium#47768). Kourier denies direct ones.
  egress: [{ ...toKourier, toPorts: [kourier.internal.port, kourier.external.port].map(tcp) }],
};

/** Each tenant calls only its own services through Kourier. */
export const tenantPolicies = (tenants: readonly Tenant[]): readonly PlannedObject[] =>
  tenants.map(({ namespace }) =>
    policy({ name: namespace, namespace: servingNamespace }, kourier.labels, {
      ingress: [
        kourierRule([podsOf(namespace, {})], `[^.]+[.]${namespace}([.]svc([.]cluster[.]local)?)?`),
      ],
    }),
  );

/**
 * The Gateway compares the end of a host name, and Kourier the part before a colon. Without this match,
 * `api.api:.alice.example.org` would pass the first, and name a private application for the second.
 */
const plainHost = { type: "RegularExpression", name: "host", value: "^[^:]+(:[0-9]+)?$" };

/** Kourier gets the host names of a tenant's domain that none of its own routes has. */
export const tenantRoutes = (
  tenants: readonly Tenant[],
  proxy?: object,
): readonly PlannedObject[] =>
  tenants.flatMap(({ namespace, domain }) => {
    if (domain === undefined) return [];
    const sectionName = domain + wildcardSuffix;
    return {
      apiVersion: "gateway.networking.k8s.io/v1",
      kind: "HTTPRoute",
      metadata: { name: namespace, namespace: servingNamespace },
      spec: {
        parentRefs: [{ name: gatewayName, namespace: gatewayNamespace, sectionName }],
        hostnames: [`*.${domain}`],
        rules: [
          {
            matches: [{ path: { type: "PathPrefix", value: "/" }, headers: [plainHost] }],
            filters: visitorFilters(proxy),
            backendRefs: [{ name: kourier.external.service, port: 80 }],
          },
        ],
      },
    };
  });
