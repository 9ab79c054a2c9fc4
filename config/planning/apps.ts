import { type Call, calledNames } from "../appCalls";
import type { AppSettings } from "../appSchema";
import type { AppExtension } from "../features/plan";
import type { Settings } from "../schema";
import { smtpExtension, smtpOf } from "../smtp";
import { defaultClusterNetworks } from "../specialNetworks";
import { extensionsOf, mergedExtension } from "./appExtensions";
import { secretsOf } from "./appSecrets";
import { tenantListenersOf } from "./gatewayListeners";
import { type HomeAccess, publicHostnames } from "./homeAccess";
import type { ClusterPlacement } from "./placement";
import { withReadyMade } from "./readyMadeSettings";
import { queueProxy, scalesToZero } from "./scaleToZero";
import { isUntainted, type TopologySettings } from "./topology";
import type { DnsSettings } from "./zones/parseZones";
import { managedZones } from "./zones/managedZones";

const defaults = {
  env: {},
  secrets: {},
  files: {},
  volumes: {},
  podSecurity: "restricted",
  replicas: 1,
  memoryMiB: 256,
  cpuCores: 0.05,
  startSeconds: 300,
  stopSeconds: 30,
  egress: "internet",
  calls: [],
  containers: [],
} as const satisfies Partial<AppSettings>;

type Given<T> = { readonly [K in keyof T]?: Exclude<T[K], undefined> };

const given = <T extends object>(settings: T): Given<T> =>
  Object.fromEntries(
    Object.entries(settings).filter(([, value]) => value !== undefined),
  ) as Given<T>;

type Defaults = { readonly [K in keyof typeof defaults]: NonNullable<AppSettings[K]> };

/** An application with all defaults. */
export type App = Omit<AppSettings, keyof Defaults | "use" | "hostname" | "image" | "site"> &
  Omit<Defaults, "calls"> & {
    /** The names of the applications that it calls. */
    readonly calls: string[];
    /** The entries of `calls` that allow only some requests. */
    readonly limitedCalls?: readonly Call[];
    /** Whether one of them scales to zero. */
    readonly callsKourier?: boolean;
    readonly image: string;
    readonly site: "vps" | "home";
    readonly hostnames: readonly string[];
    readonly memoryLimitMiB: number;
    readonly clusterNetworks: typeof defaultClusterNetworks;
    /** Shell script of a ready-made application that runs before each start. */
    readonly setupScript?: string;
    /** The export that has the directories of `shared`. */
    readonly sharedStorage?: Settings["sharedStorage"];
    /** Default: that of a hybrid cluster. */
    readonly placement?: ClusterPlacement;
    /** `gateway.proxy.address`. */
    readonly proxyAddress?: string | undefined;
    /** Set if it has `access: home`, or runs at home for such an application. */
    readonly home?: HomeAccess;
    /** What features add. Its variables are not in `env` and `secrets`. */
    readonly extension?: AppExtension;
  };

type ClusterFacts = Partial<Pick<Settings, "network" | "features" | "smtp">> &
  Pick<TopologySettings, "nodes">;

/** The preferred site of a ready-made application, or the other one if only that runs workloads. */
function defaultSite({ nodes = [] }: ClusterFacts, preferred: App["site"]): App["site"] {
  const sites = nodes.flatMap((node) =>
    node?.site !== undefined && isUntainted(node) ? [node.site] : [],
  );
  return sites.includes(preferred) ? preferred : (sites[0] ?? preferred);
}

/** Settings of the ready-made application, under those of the owner. */
function resolved(
  own: Given<AppSettings>,
  cluster: ClusterFacts,
): Given<AppSettings> & Pick<App, "setupScript"> {
  const { use, ...settings } = withReadyMade(own, cluster);
  if (use === undefined || settings.site === undefined) return settings;
  return { ...settings, site: own.site ?? defaultSite(cluster, settings.site) };
}

/** @throws RangeError without an image or a site, which the checks of the stack file refuse */
export function completeAppIn(cluster: ClusterFacts, settings: AppSettings): App {
  const { hostname = [], image, site, ...app } = resolved(given(settings), cluster);
  if (image === undefined || site === undefined) {
    throw new RangeError(`apps: ${settings.name}: expected an image and a site`);
  }
  const complete = { ...defaults, ...app };
  const { podCidr, serviceCidr } = cluster.network ?? defaultClusterNetworks;
  const limitedCalls = (app.calls ?? []).filter((call) => typeof call !== "string");
  const relay = app.smtp === true ? smtpOf(cluster) : undefined;
  const extensions = [
    ...extensionsOf(cluster, settings.name).map(({ extension }) => extension),
    ...(relay === undefined ? [] : [smtpExtension(relay)]),
  ];
  const ownVariables = Object.keys({ ...complete.env, ...complete.secrets });
  return {
    ...complete,
    name: settings.name,
    image,
    site,
    hostnames: [hostname].flat(),
    calls: calledNames(complete.calls),
    ...(limitedCalls.length > 0 && { limitedCalls }),
    memoryLimitMiB: app.memoryLimitMiB ?? 2 * complete.memoryMiB,
    clusterNetworks: { podCidr, serviceCidr },
    ...(extensions.length > 0 && { extension: mergedExtension(extensions, ownVariables) }),
  };
}

/** The port of the pod that gets the HTTP requests: that of a feature's proxy, or the application's own. */
export const frontPort = ({ port, extension }: App): number | undefined =>
  extension?.proxy?.port ?? port;

/** The containers beside the main one: those of the stack file, a feature's proxy, and that of Knative. */
export const sidecarsOf = (
  app: Pick<App, "containers" | "extension">,
): readonly { readonly name: string; readonly memoryMiB: number }[] => [
  ...app.containers,
  ...(app.extension?.proxy === undefined ? [] : [app.extension.proxy]),
  ...(scalesToZero(app) ? [{ name: queueProxy.name, memoryMiB: queueProxy.size.requestMiB }] : []),
];

/** An application with the defaults that hold in any cluster. */
export const completeApp = (settings: AppSettings): App => completeAppIn({}, settings);

/** Keys below `apps:` of the secrets that applications and features read from the configuration of the stack. */
export const appSecretKeys = (
  apps: readonly AppSettings[],
  features: Settings["features"] = [],
): readonly string[] => [
  ...new Set(
    apps
      .map((app) => (app.use === "registry" ? app : withReadyMade(app, { apps })))
      .flatMap((app) => [
        ...secretsOf(app).flatMap(({ source }) => ("config" in source ? [source.config] : [])),
        ...(app.pullSecret === undefined ? [] : [app.pullSecret.config]),
      ])
      .concat(features.flatMap(({ plan }) => plan.storedSecrets ?? [])),
  ),
];

type GatewaySettings = Pick<Settings, "gateway"> & { readonly dns: DnsSettings };

/**
 * Host names of the Gateway's listeners: those of the stack file, and what the routes need. Host names
 * directly below a zone of `dns` share a wildcard certificate; any other one gets its own.
 */
export function listenersFor(
  { gateway, dns }: GatewaySettings,
  routed: readonly string[],
): readonly string[] {
  const hostnames = [...gateway.hostnames];
  const zones = managedZones(dns);
  for (const hostname of routed) {
    const parent = hostname.slice(hostname.indexOf(".") + 1);
    if (hostnames.includes(hostname) || hostnames.includes(`*.${parent}`)) continue;
    hostnames.push(zones.includes(parent) ? `*.${parent}` : hostname);
  }
  return hostnames;
}

/** The host names of the enabled features, each with the key of its section. */
export const featureHostnames = ({
  features = [],
}: Pick<Settings, "features">): readonly { readonly key: string; readonly hostname: string }[] =>
  features.flatMap(({ key, plan }) =>
    [
      ...new Set([
        ...(plan.hostnames ?? []),
        ...[...(plan.routes ?? []), ...(plan.tenantListeners ?? [])].map((one) => one.hostname),
      ]),
    ].map((hostname) => ({ key, hostname })),
  );

/** The listeners for the applications and features of the stack file, and for more host names. */
export const listenerHostnames = (
  { apps = [], ...settings }: GatewaySettings & Partial<Pick<Settings, "apps" | "features">>,
  more: readonly string[] = [],
): readonly string[] => {
  // A tenant never shares a wildcard listener.
  const ofTenants = new Set(tenantListenersOf(settings).map(({ hostname }) => hostname));
  const routed = [
    ...publicHostnames(apps),
    ...featureHostnames(settings).map(({ hostname }) => hostname),
    ...more,
  ].filter((hostname) => !ofTenants.has(hostname));
  return [...listenersFor(settings, routed), ...ofTenants];
};
