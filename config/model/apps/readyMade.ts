import { registryCaches, registryLogin } from "../../../catalog/registry";
import type { AppSettings } from "../../sections/app";
import type { Settings } from "../../sections/settings";

/** The entry of the ready-made registry. A cluster has one at most. */
export const registryOf = (apps: readonly AppSettings[]): AppSettings | undefined =>
  apps.find(({ use }) => use === "registry");

/**
 * Mirrors of the nodes: those of the stack file and of features, then the caches of the registry. Cilium serves node ports on
 * the loopback address. Before Cilium runs, the connection is refused at once; a Service address would time out.
 */
export function nodeMirrors({
  registryMirrors,
  apps,
  features = [],
}: Pick<Settings, "registryMirrors" | "apps" | "features">): Settings["registryMirrors"] {
  const caches = registryOf(apps) === undefined ? [] : registryCaches;
  const added = [
    ...features.flatMap(({ plan }) => Object.entries(plan.mirrors ?? {})),
    ...caches.map(({ upstream, port }) => [upstream, `http://127.0.0.1:${port}`] as const),
  ];
  const mirrors = { ...registryMirrors };
  for (const [upstream, url] of added) mirrors[upstream] = [...(mirrors[upstream] ?? []), url];
  return mirrors;
}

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
