import { notSaved } from "../../../config/model/backups/dataEntry";
import { savedByServer } from "../../backups/model/savedByServer";
import type { EnabledSection } from "../../plans/feature";
import type { Plan } from "../../../config/model/plans/plan";
import type { PlannedObject } from "../../../base/kubernetes/object";
import { ciliumPolicy, type IngressRule } from "../../../base/kubernetes/ciliumPolicy";
import { podsOf, tcp } from "../../../config/names/networkRules";
import { placementOf } from "../../../config/model/nodes/placement";
import { volumeClassOf } from "../../../config/model/storage/volumeClasses";
import type { CoreSettings } from "../../../config/sections/settings";
import { loginOf, type LoginRequest } from "../login/requests";
import { monitored } from "../monitoring/requests";
import type { TenantRequest } from "../tenants/requests";
import { adminPasswordKey, harborChart, namespace, secretName } from "./chart";
import { mirrorLabels, mirrorName, mirrorObjects, mirrorPort, mirrors } from "./mirror";
import { type Harbor, refusals } from "./schema";
import { databaseAt, harborValues } from "./values";

export const client = "harbor";

const entry = { labels: { "app.kubernetes.io/name": "harbor", component: "nginx" }, port: 8080 };

const policy = (
  name: string,
  matchLabels: Readonly<Record<string, string>>,
  rule: IngressRule,
): PlannedObject =>
  ciliumPolicy({
    metadata: { name, namespace },
    spec: { endpointSelector: { matchLabels }, ingress: [rule] },
  });

const from = (fromEntities: readonly string[], port: number) => ({
  fromEntities,
  toPorts: [tcp(port)],
});

/** Redis and the mirror have no login. */
const networkPolicies = [
  policy("harbor", {}, { fromEndpoints: [{}] }),
  policy("harbor-gateway", entry.labels, from(["ingress"], entry.port)),
  policy(mirrorName, mirrorLabels, from(["host", "remote-node"], mirrorPort)),
];

/** The Gateway applies the policy of a client to these pods. Their own policy denies direct connections. */
const forTenants: TenantRequest = {
  egress: [{ toEndpoints: [podsOf(namespace, entry.labels)], toPorts: [tcp(entry.port)] }],
};

export function planHarbor(
  own: Harbor,
  core: CoreSettings,
  _: unknown,
  enabled?: readonly EnabledSection[],
): Plan {
  const { hostname, site = placementOf(core).bulkSite } = own;
  // On a VPS, the default storage budget covers no more.
  const { sizeGiB = site === "home" ? 100 : 10 } = own;
  const url = `https://${hostname}`;
  const login = loginOf(enabled, client, core);
  const loginRequest: LoginRequest = {
    mode: "oidc",
    client,
    title: "Harbor",
    localUser: "admin",
    isSecretInJson: true,
    url,
    redirectUris: [`${url}/c/oidc/callback`],
    scopes: ["offline_access"],
    namespace,
  };
  const workloads = harborChart.workloads.map((workload) => ({ ...workload, placement: site }));
  return {
    namespaces: [namespace],
    namespaceLabels: { [namespace]: { "pod-security.kubernetes.io/enforce": "restricted" } },
    prerequisites: networkPolicies,
    releases: [
      {
        chart: { ...harborChart, workloads },
        values: harborValues(
          { ...own, sizeGiB, storageClass: volumeClassOf(core, site) },
          site,
          login,
          core,
        ),
      },
    ],
    objects: mirrorObjects(site, Math.floor((sizeGiB * 2 ** 30) / 5)),
    routes: [{ hostname, namespace, service: "harbor", port: 80, pods: entry }],
    mirrors,
    registryHosts: [hostname],
    asks: {
      postgres: [databaseAt(site)],
      login: [loginRequest],
      ...(enabled?.some(({ key }) => key === "tenants") && { tenants: [forTenants] }),
      ...monitored({ hostnames: [hostname] }, enabled),
    },
    followsBulkSite: own.site === undefined,
    fixedSettings: [
      { path: "site", value: site, ...refusals.site },
      {
        path: "sizeGiB",
        value: sizeGiB,
        reason: refusals.sizeGiB.reason,
        steps: refusals.sizeGiB.steps,
        mayGrow: true,
        claim: `${namespace}/harbor-registry`,
      },
    ],
    data: [
      {
        name: "images of Harbor",
        kind: "volume",
        namespace,
        sizeGiB,
        backup: savedByServer(core, namespace),
      },
      { name: "caches of Harbor", kind: "volume", namespace, backup: notSaved("downloaded again") },
    ],
    outputs: { url },
    firstLogin: {
      address: url,
      user: "admin",
      secret: { namespace, name: secretName, key: adminPasswordKey },
    },
    summary: [`${url}; the password of admin: hybrid app password harbor`],
    kept: "Harbor's images and database stay. The nodes pull from the upstreams.",
  };
}
