import { settingOf } from "../../sections/backup";
import { hasSite } from "../../model/nodes/topology";
import type { Problem } from "../../problems/problem";
import type { Site } from "../../sections/settings";
import type { Check, PartialSettings } from "../common/check";
import { unreachableServer } from "../common/unreachableServer";
import { placedApps } from "../common/readApps";
import { hasBackedUpVolume, sitesWithServer } from "../../model/backups/volumeServers";

/** The endpoints of the platform's backups, by the path of their bucket. */
export const bucketEndpoints = ({
  cluster,
  vault,
  dns,
  features = [],
}: PartialSettings): ReadonlyMap<string, string | undefined> =>
  new Map(
    [
      { path: "cluster.etcd.snapshots", bucket: cluster?.etcd?.snapshots },
      { path: "vault.snapshots", bucket: vault?.snapshots },
      { path: "dns.backup", bucket: dns?.backup },
      ...features.flatMap(({ plan }) => plan.backups ?? []),
    ].flatMap(({ path, bucket }) => (bucket ? [[settingOf(bucket, path), bucket.endpoint]] : [])),
  );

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
  const apps = placedApps(settings).map(({ app }) => app);
  const onVps = apps.find((app) => app.site === "vps" && hasBackedUpVolume(app));
  const problems = [
    ...check("cluster.discoveryEndpoint", cluster?.discoveryEndpoint, "a node", "vps"),
    ...[...bucketEndpoints(settings)].flatMap(([path, url]) =>
      check(`${path}.endpoint`, url, "the backup"),
    ),
    ...(appBackups && sitesWithServer(settings, apps).includes("vps")
      ? check(
          `${settingOf(appBackups, "appBackups")}.endpoint`,
          appBackups.endpoint,
          onVps ? `the backup of ${onVps.name}` : "a backup server",
          "vps",
        )
      : []),
  ];
  // Several backups can follow from `hybrid:backup`.
  return problems.filter(
    ({ path }, index) => problems.findIndex((problem) => problem.path === path) === index,
  );
};
