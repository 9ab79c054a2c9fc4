import { hasSite } from "../planning/topology";
import type { Problem } from "../problem";
import type { Site } from "../schema";
import { completeAppsOf } from "./appEntries";
import type { Check } from "./check";
import { unreachableServer } from "./unreachableServer";

/** Warns of buckets and of a discovery service that their clients on a VPS do not reach. */
export const privateServers: Check = (settings) => {
  if (!hasSite(settings, "vps")) return [];
  const { cluster, vault, dns, appBackups, features = [] } = settings;
  const check = (
    path: string,
    url: string | undefined,
    name: string,
    site?: Site,
  ): readonly Problem[] =>
    unreachableServer(path, URL.parse(url ?? "")?.hostname, settings, { name, site });
  const buckets = new Map([
    ["cluster.etcd.snapshots", cluster?.etcd?.snapshots?.endpoint],
    ["vault.snapshots", vault?.snapshots?.endpoint],
    ["dns.backup", dns?.backup?.endpoint],
    ...features
      .flatMap(({ plan }) => plan.backups ?? [])
      .map(({ path, bucket }) => [path, bucket?.endpoint] as const),
  ]);
  const onVps =
    appBackups &&
    completeAppsOf(settings).find(
      ({ app }) =>
        app.site === "vps" &&
        Object.keys(app.volumes).some((path) => !app.skipBackup?.includes(path)),
    );
  return [
    ...check("cluster.discoveryEndpoint", cluster?.discoveryEndpoint, "a node", "vps"),
    ...[...buckets].flatMap(([path, url]) => check(`${path}.endpoint`, url, "the backup")),
    ...(onVps
      ? check("appBackups.endpoint", appBackups.endpoint, `the backup of ${onVps.app.name}`, "vps")
      : []),
  ];
};
