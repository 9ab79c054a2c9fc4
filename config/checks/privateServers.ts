import { hasSite } from "../planning/topology";
import type { Problem } from "../problem";
import type { Site } from "../schema";
import { completeAppsOf } from "./appEntries";
import type { Check, PartialSettings } from "./check";
import { unreachableServer } from "./unreachableServer";

/** The endpoints of the platform's backups, by the path of their bucket. */
export const bucketEndpoints = ({
  cluster,
  vault,
  dns,
  features = [],
}: PartialSettings): ReadonlyMap<string, string | undefined> =>
  new Map([
    ["cluster.etcd.snapshots", cluster?.etcd?.snapshots?.endpoint],
    ["vault.snapshots", vault?.snapshots?.endpoint],
    ["dns.backup", dns?.backup?.endpoint],
    ...features
      .flatMap(({ plan }) => plan.backups ?? [])
      .map(({ path, bucket }) => [path, bucket?.endpoint] as const),
  ]);

/** Warns of buckets and of a discovery service that their clients on a VPS do not reach. */
export const privateServers: Check = (settings) => {
  if (!hasSite(settings, "vps")) return [];
  const { cluster, appBackups } = settings;
  const check = (
    path: string,
    url: string | undefined,
    name: string,
    site?: Site,
  ): readonly Problem[] =>
    unreachableServer(path, URL.parse(url ?? "")?.hostname, settings, { name, site });
  const onVps =
    appBackups &&
    completeAppsOf(settings).find(
      ({ app }) =>
        app.site === "vps" &&
        Object.keys(app.volumes).some((path) => !app.skipBackup?.includes(path)),
    );
  return [
    ...check("cluster.discoveryEndpoint", cluster?.discoveryEndpoint, "a node", "vps"),
    ...[...bucketEndpoints(settings)].flatMap(([path, url]) =>
      check(`${path}.endpoint`, url, "the backup"),
    ),
    ...(onVps
      ? check("appBackups.endpoint", appBackups.endpoint, `the backup of ${onVps.app.name}`, "vps")
      : []),
  ];
};
