import { registryCaches } from "../../../catalog/registry";
import type { AppEntrySettings, Settings } from "../../sections/settings";

/** The entry of the ready-made registry. A cluster has one at most. */
export const registryOf = (apps: readonly AppEntrySettings[]): AppEntrySettings | undefined =>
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
