import { type JsonObject, objectAt, objectsAt, textAt } from "../../base/json";
import { aboutApp } from "../../platform/apps/deployed/changes";
import type { App } from "../../platform/apps/model/apps";
import { internalPathsOf } from "../../platform/apps/model/internalPaths";
import { appsIn } from "../../platform/apps/model/resolved";
import type { Settings } from "../../config/sections/settings";

/* Up to 0.8.0, more was open by default. The run that closes an access names who loses it. */

const outputsOf = (resources: JsonObject, urn: RegExp): readonly JsonObject[] =>
  Object.keys(resources)
    .filter((candidate) => urn.test(candidate))
    .map((found) => objectAt(resources, found, "outputs"));

/** Whether the state has these objects, and none has the mark of today's form. */
const lacks = (objects: readonly JsonObject[], mark: RegExp): boolean =>
  objects.length > 0 && !mark.test(JSON.stringify(objects));

function ofCluster({ nodes }: Settings, resources: JsonObject): readonly (string | false)[] {
  const deployed = (urn: RegExp): readonly JsonObject[] => outputsOf(resources, urn);
  const groups = deployed(/RoleBinding::.*login-(edit|admin)$/)
    .flatMap((binding) => objectsAt(binding, "subjects"))
    .map((subject) => textAt(subject, "name").replace(/^oidc:/, ""));
  const editors = `the roles edit and admin${groups.length > 0 ? ` (${[...new Set(groups)].join(", ")})` : ""}`;
  const [flux] = deployed(/:feature:gitops\$.*:Release::/);
  return [
    lacks(deployed(/:ClusterSecretStore::.*-vault-seeding$/), /"namespaces":/) &&
      `hybrid:vault: ${editors} can no longer write an ExternalSecret or a PushSecret. A PushSecret outside the namespace inference can no longer use the store vault-seeding. Existing Secrets and entries stay`,
    flux !== undefined &&
      lacks([flux], /createAggregation/) &&
      `hybrid:gitops: the role view, and ${editors}, lose their access to the objects of Flux`,
    lacks(deployed(/:Release::.*mariadb-operator$/), /"aggregation":/) &&
      `hybrid:dns: the role view, and ${editors}, lose their access to the objects of mariadb-operator`,
    nodes.some(({ site }) => site === "home") &&
      lacks(deployed(/:ConfigurationApply::/), /protocol: tcp|RoutingRuleConfig|ingress: block/) &&
      "hybrid:nodes: other devices in the LAN can no longer read the metrics of the home nodes. To admit your own Prometheus, see docs/features/monitoring.md#ports",
    deployed(/:feature:selfService::/).length > 0 &&
      lacks(deployed(/:feature:buckets\$.*:Deployment::/), /has no Bucket/) &&
      "hybrid:selfService: each bucket of a tenant that has no Bucket object becomes private. Its data stays. Pages at hybrid:buckets.hostname no longer run scripts",
  ];
}

function ofApp(app: App, resources: JsonObject): readonly (string | false)[] {
  const own = (kind: string): readonly JsonObject[] =>
    outputsOf(resources, new RegExp(String.raw`:App\$.*:${kind}::`)).filter(
      (object) => textAt(object, "metadata", "namespace") === app.name,
    );
  const pods = own("(Deployment|Service)");
  const paths = internalPathsOf(app);
  const servers = [
    ...own("HTTPRoute"),
    ...outputsOf(resources, /:HomeAccess\$.*:ConfigMap::/).filter((file) =>
      JSON.stringify(file).includes(`.${app.name}.svc:80`),
    ),
  ];
  const importOwner = "Owner of imported files";
  const bypass = "BYPASS_MODEL_ACCESS_CONTROL";
  return [
    paths.length > 0 &&
      lacks(servers, /RegularExpression|Only pods of the cluster/) &&
      `no longer serves ${paths.join(", ")} to the visitors of its host names. To publish such a path, list it in 'routes'.`,
    JSON.stringify(app.setup ?? []).includes(importOwner) &&
      lacks(pods, new RegExp(importOwner)) &&
      "gives the files that it imports from now on to admin, so other people no longer see them. With single sign-on, nobody can set a password by mail. See docs/applications/ready-made.md#paperless-ngx",
    !(bypass in app.env) &&
      JSON.stringify(pods).includes(bypass) &&
      "shows its users only the models of hybrid:inference.models and those that are shared with them. See docs/applications/ready-made.md#open-webui",
  ];
}

/** @param resources type and outputs of each resource of the state, by URN */
export const closedAccessWarnings = (
  settings: Settings,
  resources: JsonObject,
): readonly string[] =>
  [
    ...ofCluster(settings, resources),
    ...appsIn(settings).flatMap((app) =>
      ofApp(app, resources).map((text) => text && `${aboutApp(app.name)} ${text}`),
    ),
  ].filter((text) => typeof text === "string");
