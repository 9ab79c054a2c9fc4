import { images } from "../../../catalog/images";
import { appsIn } from "../../apps/model/resolved";
import type { EnabledSection } from "../../plans/feature";
import type { Plan, PlannedPods } from "../../../config/model/plans/plan";
import { containersOf, podMemory } from "../../apps/model/containers";
import type { App } from "../../apps/model/apps";
import { placementOf } from "../../../config/model/nodes/placement";
import { registryOf } from "../../../config/model/nodes/mirrors";
import { hasScaleToZero, scalesToZero } from "../../apps/model/scaleToZero";
import { sum } from "../../../base/sum";
import type { CoreSettings, Site } from "../../../config/sections/settings";
import { siteLabelKey } from "../../../config/names/siteLabel";
import { valueAt } from "../../../base/values";
import { tenantsOf } from "../tenants/requests";
import { knativeOperator } from "./chart";
import { eventing, eventingObjects, eventingPolicies } from "./eventing";
import { plannedPods } from "./installation";
import { hasEventing, type Serverless, type ServerlessKeys, usesEvents } from "./schema";
import { registryOfImage, serving, servingObject, servingPolicies } from "./serving";
import { tenantPolicies, tenantRequest, tenantRoutes } from "./tenants";

/** The chart has no `nodeSelector`. */
function operatorValues(site: Site) {
  const matchExpressions = [{ key: siteLabelKey, operator: "In", values: [site] }];
  const required = { nodeSelectorTerms: [{ matchExpressions }] };
  const affinity = { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: required } };
  return { knative_operator: { knative_operator: { affinity }, operator_webhook: { affinity } } };
}

/** Those of the images of applications, and the cluster's own. */
function registriesOf(
  apps: readonly App[],
  core: CoreSettings,
  enabled: readonly EnabledSection[] = [],
): readonly string[] {
  const used = apps.flatMap((app) => containersOf(app).map(({ image }) => image));
  const harbor = valueAt(enabled.find(({ key }) => key === "harbor")?.own, "hostname");
  return [
    ...[images.busybox, images.oauth2Proxy, ...used].map(registryOfImage),
    ...[registryOf(core.apps)?.hostname, harbor].flat().filter((host) => typeof host === "string"),
  ];
}

function memoryLine(sleeping: readonly App[], pods: readonly PlannedPods[]): string {
  const operator = knativeOperator.workloads.flatMap(({ containers }) => containers);
  const asleep = sum([...pods, ...operator].map(({ size }) => size?.requestMiB ?? 0));
  if (sleeping.length === 0) return `Knative requests ${asleep} MiB`;
  const awake = sum(sleeping.map((app) => app.replicas * podMemory(app).requestsMiB));
  const names = sleeping.map(({ name }) => name).join(", ");
  return `Knative with ${names} requests ${asleep} MiB when all sleep, and ${asleep + awake} MiB when all are awake`;
}

export function planServerless(
  own: Serverless,
  core: CoreSettings,
  _: unknown,
  enabled?: readonly EnabledSection[],
): Plan {
  const { core: coreSite, bulkSite } = placementOf(core);
  const apps = appsIn<ServerlessKeys>(core).filter((app) => hasScaleToZero(app) || usesEvents(app));
  const sleeping = apps.filter(scalesToZero);
  const tenants = tenantsOf(enabled, core);
  const isNeededAtCore = [...apps, ...tenants].some(({ site }) => site === coreSite);
  const { site = isNeededAtCore ? coreSite : bulkSite, idleSeconds } = own;
  const hasEvents = hasEventing(own, apps);
  const installations = hasEvents ? [serving, eventing] : [serving];
  const pods = installations.flatMap((installation) => plannedPods(installation, site));
  const registries = registriesOf(apps.filter(hasScaleToZero), core, enabled);
  const domains = new Map(
    tenants.flatMap(({ namespace, domain }) => (domain === undefined ? [] : [[namespace, domain]])),
  );
  return {
    namespaces: [knativeOperator, ...installations].map(({ namespace }) => namespace),
    prerequisites: [
      ...servingPolicies,
      ...tenantPolicies(tenants),
      ...(hasEvents ? eventingPolicies(apps) : []),
    ],
    releases: [{ chart: knativeOperator, values: operatorValues(bulkSite) }],
    objects: [
      servingObject({ site, idleSeconds, registries, domains }),
      ...tenantRoutes(tenants, core.gateway.proxy),
      ...(hasEvents ? eventingObjects(apps, site) : []),
    ],
    operatorPods: pods,
    asks: { tenants: [tenantRequest] },
    summary: [memoryLine(sleeping, pods)],
    kept: "The Knative Services of tenants stay, and get no requests.",
  };
}
