import type { JsonObject } from "../../../base/json";
import type { CoreSettings, Settings } from "../../../config/sections/settings";
import type { Harbor } from "./schema";

/** Warns in the run that removes the login. */
export function harborConsequences(
  _own: Harbor,
  core: CoreSettings & Pick<Settings, "features">,
  resources: JsonObject,
): readonly string[] {
  const hadLogin = Object.entries(resources).some(
    ([urn, release]) =>
      /:feature:harbor\$.*:Release::/.test(urn) &&
      JSON.stringify(release).includes("oidc_endpoint"),
  );
  if (!hadLogin || core.features?.some(({ key }) => key === "login")) return [];
  return [
    "hybrid:harbor: loses its login, so only admin and the robot accounts can log in. The projects, the images and the accounts stay",
  ];
}
