import { registryLogin } from "../../../catalog/registry";
import type { AppSettings } from "../section";
import type { Settings } from "../../../config/sections/settings";
import { registryOf } from "../../../config/model/nodes/mirrors";

/** Adds the login of the cluster's registry to an application that has an image there. */
function withRegistryLogin(app: AppSettings, apps: readonly AppSettings[]): AppSettings {
  const images = [app, ...(app.containers ?? []), ...(app.setup ?? [])].map(
    ({ image = "" }) => image,
  );
  const host = [registryOf(apps)?.hostname ?? []]
    .flat()
    .find((hostname) => images.some((image) => image.startsWith(`${hostname}/`)));
  if (host === undefined || app.pullSecret !== undefined) return app;
  const { username, passwordKey } = registryLogin;
  return { ...app, pullSecret: { registry: host, username, config: passwordKey } };
}

/** Jellyfin gets the shared directory `media`, unless its owner has placed the media elsewhere. */
function withSharedMedia(app: AppSettings): AppSettings {
  const { use, site, shared, volumes = {} } = app;
  if (use !== "jellyfin" || site === "vps" || "/media" in volumes) return app;
  return { ...app, shared: shared ?? { "/media": "media" } };
}

/** An application with the defaults that depend on other services of the cluster. */
export const withClusterServices = (
  app: AppSettings,
  { apps, sharedStorage }: Pick<Settings, "apps" | "sharedStorage">,
): AppSettings => withRegistryLogin(sharedStorage ? withSharedMedia(app) : app, apps);
