import { images } from "../../../catalog/images";
import type { AppSettings } from "../section";
import { servedPorts } from "./ports";
import { eachPort, portsOf } from "../../../config/model/network/ports";
import type { App } from "./apps";
import { networksBesideVpn, type Vpn, vpnSecrets, vpnVariables } from "./vpn";
import { queueProxy, scalesToZero } from "./scaleToZero";

type Written = Partial<NonNullable<AppSettings["containers"]>[number]>;

/** A container of an application's pod, with its defaults. */
export interface AppContainer extends Omit<Written, "sidecar"> {
  /** The key of the entry that defines it, such as `containers[0]` or `vpn`. Empty for the main container. */
  readonly key: string;
  readonly role: "main" | "beside" | "sidecar" | "beforeStart" | "beforeRoute";
  readonly name: string;
  readonly image: string;
  readonly memoryMiB: number;
  readonly memoryLimitMiB: number;
  readonly script?: string | undefined;
}

export const cachePort = 6379;

export const cacheVariables = {
  REDIS_URL: `redis://127.0.0.1:${cachePort}`,
  REDIS_HOST: "127.0.0.1",
  REDIS_PORT: String(cachePort),
} as const;

/** A full volume must not stop the queue. */
const snapshots = ["60 1", "--dir", "/data", "--stop-writes-on-bgsave-error", "no"];

/** A snapshot is replaced atomically, so a backup needs no copy of it. */
function cacheContainer({ cacheMiB = 192, cacheDirectory, user }: App): AppContainer {
  const isSaved = cacheDirectory !== undefined;
  const save = isSaved ? snapshots : [""];
  return {
    key: "cache",
    role: "sidecar",
    name: "valkey",
    image: images.valkey,
    command: [
      "valkey-server",
      "--bind",
      "127.0.0.1",
      "--save",
      ...save,
      "--maxmemory",
      `${cacheMiB}mb`,
    ],
    // The volume and its backup belong to the application's user.
    user: isSaved ? (user ?? 999) : 999,
    mounts: isSaved ? { "/data": cacheDirectory } : [],
    memoryMiB: 32,
    // The process that writes a snapshot can need a copy of each page.
    memoryLimitMiB: (isSaved ? 2 : 1) * cacheMiB + 64,
    healthCommand: ["valkey-cli", "-e", "ping"],
  };
}

/** Gluetun. Its probe succeeds once the tunnel works, and no container with network access starts earlier. */
function vpnContainer(app: App, vpn: Vpn): AppContainer {
  const { podCidr, serviceCidr } = app.clusterNetworks;
  const inputPorts = [
    ...servedPorts(app),
    ...portsOf(app)
      .flatMap(eachPort)
      .map(({ port }) => port),
    ...app.containers.flatMap(({ port }) => port ?? []),
  ];
  return {
    key: "vpn",
    role: "sidecar",
    name: "vpn",
    image: images.gluetun,
    env: vpnVariables(vpn, inputPorts, [podCidr, serviceCidr, ...networksBesideVpn(app)]),
    secrets: vpnSecrets(vpn),
    user: 0,
    // It creates /dev/net/tun itself, which runc allows.
    capabilities: ["NET_ADMIN"],
    mounts: [],
    memoryMiB: 64,
    // Its DNS server loads block lists.
    memoryLimitMiB: 512,
    healthCommand: ["/gluetun-entrypoint", "healthcheck"],
  };
}

/** A step needs more only while it runs. */
const setupMiB = 16;

export const isSetupStep = ({ role }: AppContainer): boolean =>
  role === "beforeStart" || role === "beforeRoute";

export const mainContainerOf = (app: App): AppContainer => ({
  key: "",
  role: "main",
  name: app.name,
  image: app.image,
  command: app.command,
  args: app.args,
  env: app.env,
  secrets: app.secrets,
  mounts: app.mounts,
  capabilities: app.capabilities,
  memoryMiB: app.memoryMiB,
  memoryLimitMiB: app.memoryLimitMiB,
  health: app.health,
  healthCommand: app.healthCommand,
});

/** The containers beside the main one, but for a feature's proxy. Within one role, they start in this order. */
export const helpersOf = (app: App): readonly AppContainer[] => [
  ...(app.vpn === undefined ? [] : [vpnContainer(app, app.vpn)]),
  ...(app.cache === undefined ? [] : [cacheContainer(app)]),
  ...app.containers.map(({ sidecar, ...container }, index): AppContainer => ({
    ...container,
    key: `containers[${index}]`,
    role: sidecar === true ? "sidecar" : "beside",
    image: container.image ?? app.image,
    memoryLimitMiB: container.memoryLimitMiB ?? 2 * container.memoryMiB,
  })),
  ...(app.setup ?? []).map(({ when = "beforeStart", ...step }, index): AppContainer => ({
    ...step,
    key: `setup[${index}]`,
    role: when,
    image: step.image ?? app.image,
    inheritEnv: true,
    memoryMiB: Math.min(setupMiB, step.memoryLimitMiB ?? app.memoryLimitMiB),
    memoryLimitMiB: step.memoryLimitMiB ?? app.memoryLimitMiB,
  })),
];

/** The main container and its helpers. */
export const containersOf = (app: App): readonly AppContainer[] => [
  mainContainerOf(app),
  ...helpersOf(app),
];

/** The memory of a pod that has started. */
export function podMemory(app: App): { readonly requestsMiB: number; readonly limitsMiB: number } {
  const proxyMiB = app.extension?.proxy?.memoryMiB ?? 0;
  const { requestMiB = 0, limitMiB = 0 } = scalesToZero(app) ? queueProxy.size : {};
  return containersOf(app)
    .filter(({ role }) => role !== "beforeStart")
    .reduce(
      (sum, { role, memoryMiB, memoryLimitMiB }) => ({
        requestsMiB: sum.requestsMiB + memoryMiB,
        limitsMiB: sum.limitsMiB + (role === "beforeRoute" ? memoryMiB : memoryLimitMiB),
      }),
      { requestsMiB: proxyMiB + requestMiB, limitsMiB: 2 * proxyMiB + limitMiB },
    );
}
