import { type JsonObject, textAt } from "../../base/json";
import { aboutApp } from "../../platform/apps/deployed/changes";
import type { App } from "../../platform/apps/model/apps";
import { internalPathsOf } from "../../platform/apps/model/internalPaths";
import { appsIn } from "../../platform/apps/model/resolved";
import type { Settings } from "../../config/sections/settings";
import { lacks, outputsOf } from "../state/openAccess";

/* Up to 0.8.0, more of the applications was open by default. The run that closes an access names who loses it. */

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
export const closedAppAccessWarnings = (
  settings: Settings,
  resources: JsonObject,
): readonly string[] =>
  appsIn(settings)
    .flatMap((app) => ofApp(app, resources).map((text) => text && `${aboutApp(app.name)} ${text}`))
    .filter((text) => typeof text === "string");
