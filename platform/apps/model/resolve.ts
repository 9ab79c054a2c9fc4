import { isDeepStrictEqual } from "node:util";
import { calledNames } from "./calls";
import type { AppSettings } from "../section";
import type { Feature } from "../../plans/feature";
import { extensionsOf, mergedExtension } from "./extensions";
import { withClusterServices } from "./readyMade";
import { entryOf, withReadyMade } from "./readyMadeSettings";
import { isUntainted, type TopologySettings } from "../../../config/model/nodes/topology";
import { machineOfApp } from "./volumeClasses";
import type { CoreSettings, Settings } from "../../../config/sections/settings";
import { smtpExtension, smtpOf } from "../../mail/section";
import { defaultClusterNetworks } from "../../../base/specialNetworks";
import { type App, defaults, type FeatureExtension, type ResolvedApp } from "./app";
import { isExternal, withoutPods } from "./external";
import { httpUrl, lanNodesOf, webPortOf } from "./lanAddress";
import { rootsOf } from "./roots";
import { shareNodesOfApp } from "./sharedDirectories";

/** The sections that an application depends on. */
export type ClusterFacts = Partial<
  Pick<
    Settings,
    "apps" | "certificates" | "features" | "network" | "sharedStorage" | "shares" | "smtp"
  >
> &
  Pick<TopologySettings, "nodes">;

/** Asks the features what they add to an application. */
export type Extend = (app: App) => readonly FeatureExtension[];

type Given<T> = { readonly [K in keyof T]?: Exclude<T[K], undefined> };

const given = <T extends object>(settings: T): Given<T> =>
  Object.fromEntries(
    Object.entries(settings).filter(([, value]) => value !== undefined),
  ) as Given<T>;

const workloadSites = ({ nodes = [] }: ClusterFacts): readonly App["site"][] => [
  ...new Set(
    nodes.flatMap((node) => (node?.site !== undefined && isUntainted(node) ? node.site : [])),
  ),
];

/** The preferred site of a ready-made application, or the other one if only that runs workloads. */
function defaultSite(cluster: ClusterFacts, preferred: App["site"]): App["site"] {
  const sites = workloadSites(cluster);
  return sites.includes(preferred) ? preferred : (sites[0] ?? preferred);
}

/** An own application needs no `site` while only one runs workloads. With a second one, it must not move by itself. */
export function withOnlySite(own: AppSettings, cluster: ClusterFacts): AppSettings {
  if (own.use !== undefined || own.site !== undefined) return own;
  const [site, other] = workloadSites(cluster);
  return site === undefined || other !== undefined ? own : { ...own, site };
}

const clusterKeys: ReadonlySet<string> = new Set([
  "access",
  "calls",
  "capabilities",
  "devices",
  "gpu",
  "podSecurity",
  "ports",
  "smtp",
  "vpn",
]);

/** The owner's entry with the keys of its ready-made application that the firewall and the topology read. */
const withClusterKeys = <Own extends object>(own: Own, merged: object): Own => ({
  ...own,
  ...Object.fromEntries(
    Object.entries(merged).filter(
      ([key, value]) => clusterKeys.has(key) && !isDeepStrictEqual(value, []),
    ),
  ),
});

/** The keys without which an entry cannot be deployed. The checks refuse such an entry. */
export const missingKeys = (entry: AppSettings): readonly ("image" | "site")[] =>
  entry.use === undefined
    ? (["image", "site"] as const).filter(
        (key) => entry[key] === undefined && !(key === "image" && isExternal(entry)),
      )
    : [];

function extended(app: App, extensions: readonly FeatureExtension[], cluster: ClusterFacts): App {
  const relay = app.smtp === true ? smtpOf(cluster) : undefined;
  const added = [
    ...extensions.map(({ extension }) => extension),
    ...(relay === undefined ? [] : [smtpExtension(relay)]),
  ];
  const ownVariables = Object.keys({ ...app.env, ...app.secrets });
  return added.length === 0 ? app : { ...app, extension: mergedExtension(added, ownVariables) };
}

/**
 * Resolves an entry: the services of the cluster, its ready-made application, the defaults, and what features add.
 * An entry with missing keys gets placeholders, so that its other problems are found.
 *
 * @param own has the keys of features: see `withFeatureKeys`
 * @param extend default: the extensions in `cluster.features`
 */
export function resolveApp(
  own: AppSettings,
  cluster: ClusterFacts,
  extend: Extend = ({ name }) => extensionsOf(cluster, name),
): Omit<ResolvedApp, "path"> {
  const { apps = [], sharedStorage, network = defaultClusterNetworks } = cluster;
  const merged = withReadyMade(
    given(isExternal(own) ? withoutPods(own) : withClusterServices(own, { apps, sharedStorage })),
    cluster,
  );
  const { use, version: _, hostname = [], image = "", site: preferred = "home", ...keys } = merged;
  const site = own.site ?? (keys.access === "home" ? "home" : undefined);
  const complete = { ...defaults, ...keys };
  const limitedCalls = (keys.calls ?? []).filter((call) => typeof call !== "string");
  const hasData = keys.volumes !== undefined || entryOf(own)?.database !== undefined;
  const app: App = {
    ...complete,
    name: own.name,
    image,
    site: site ?? defaultSite(cluster, preferred),
    hostnames: [hostname].flat(),
    calls: calledNames(complete.calls),
    ...(limitedCalls.length > 0 && { limitedCalls }),
    ...(use !== undefined && hasData && { migrates: true, createsMountParents: true }),
    memoryLimitMiB: keys.memoryLimitMiB ?? 2 * complete.memoryMiB,
    clusterNetworks: { podCidr: network.podCidr, serviceCidr: network.serviceCidr },
  };
  const [sharesOn] = shareNodesOfApp(app, cluster);
  if (sharesOn) Object.assign(app, { sharesOn, node: app.node ?? sharesOn });
  const volumesOn =
    Object.keys(app.volumes).length > 0 && app.gpu !== true && machineOfApp(cluster, app);
  if (volumesOn) Object.assign(app, { volumesOn });
  const webPort = app.access === "home" ? webPortOf(app) : undefined;
  const [lanNode] = webPort === undefined ? [] : lanNodesOf(cluster, app);
  if (webPort && lanNode) Object.assign(app, { lanUrl: httpUrl(lanNode.address, webPort) });
  const extensions = extend(app);
  const roots = rootsOf(own, cluster.certificates?.acme?.ca, extensions);
  return {
    entry:
      use === undefined
        ? withOnlySite(own, cluster)
        : withClusterKeys({ ...own, ...(site && { site }) }, merged),
    app: extended({ ...app, ...roots }, extensions, cluster),
    extensions,
  };
}

/** Resolves all entries of `hybrid:apps`. */
export const resolveApps = (cluster: ClusterFacts, extend?: Extend): readonly ResolvedApp[] =>
  (cluster.apps ?? []).map((own, index) => ({
    path: `apps[${index}]`,
    ...resolveApp(own, cluster, extend),
  }));

/** @param sections of the enabled features */
export const extendBy =
  (
    sections: readonly { key: string; feature: Feature; own: unknown }[],
    core: CoreSettings,
  ): Extend =>
  (app) =>
    sections.flatMap(({ key, feature, own }) => {
      const extension = feature.extendApp?.(app, own, core);
      return extension === undefined ? [] : [{ key, extension }];
    });

/** Sorts the extensions as `cluster.features`. Deployed pods have their variables in that order; another would restart them. */
export function inOrderOfFeatures(resolved: ResolvedApp, cluster: ClusterFacts): ResolvedApp {
  const keys = (cluster.features ?? []).map(({ key }) => key);
  const extensions = resolved.extensions.toSorted(
    (left, right) => keys.indexOf(left.key) - keys.indexOf(right.key),
  );
  return { ...resolved, extensions, app: extended(resolved.app, extensions, cluster) };
}
