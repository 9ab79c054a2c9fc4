import { jellyfinSetup } from "./jellyfinSetup";
import { registry } from "./registry";

/** Settings of a ready-made application. The owner's own settings override them key by key. */
export interface ReadyMadeApp {
  readonly image: string;
  readonly site: "vps" | "home";
  readonly port: number;
  readonly env?: Readonly<Record<string, string>>;
  /** Size in GiB by path. */
  readonly volumes?: Readonly<Record<string, number>>;
  /** Paths of volumes that need no backup. */
  readonly skipBackup?: string[];
  readonly user: number;
  readonly memoryMiB: number;
  readonly memoryLimitMiB: number;
  readonly health: string;
  /** Shell script that runs before each start, with the image, variables and volumes of the application. */
  readonly setupScript?: string;
}

/** What the settings of a ready-made application depend on. */
export interface AppFacts {
  /** The first of its host names. */
  readonly hostname: string | undefined;
  /** Paths of the owner's `files`, which are read-only. */
  readonly files: readonly string[];
  /** Networks that contain the source addresses of the Gateway. */
  readonly gatewayNetworks: readonly string[];
}

/** The constant settings of the ready-made applications, by the name that `use` accepts. */
export const readyMadeApps = {
  /** Serves static files. An owner's image has its pages in /public. */
  website: {
    image: "ghcr.io/static-web-server/static-web-server:2.44.0",
    site: "vps",
    port: 8080,
    env: {
      SERVER_ROOT: "/public",
      SERVER_PORT: "8080",
      SERVER_HEALTH: "true",
      // By default, browsers keep pages for a day, and styles, scripts and images for a year.
      SERVER_CACHE_CONTROL_HEADERS: "false",
    },
    user: 1000,
    memoryMiB: 16,
    memoryLimitMiB: 64,
    health: "/health",
  },
  registry,
  gitea: {
    image: "docker.gitea.com/gitea:1.27.3-rootless",
    site: "home",
    port: 3000,
    volumes: { "/var/lib/gitea": 20, "/etc/gitea": 1 },
    user: 1000,
    memoryMiB: 256,
    memoryLimitMiB: 1024,
    health: "/api/healthz",
  },
  jellyfin: {
    image: "ghcr.io/jellyfin/jellyfin:10.11.11",
    site: "home",
    port: 8096,
    volumes: { "/config": 20, "/cache": 20 },
    skipBackup: ["/cache"],
    user: 1000,
    memoryMiB: 1024,
    memoryLimitMiB: 8192,
    health: "/health",
  },
} as const satisfies Readonly<Record<string, ReadyMadeApp>>;

type ReadyMadeName = keyof typeof readyMadeApps;
type DerivedSettings = (facts: AppFacts) => Pick<ReadyMadeApp, "env" | "setupScript">;

const derivedSettings: Readonly<Partial<Record<ReadyMadeName, DerivedSettings>>> = {
  // At each start, the image writes the variables `GITEA__…` to app.ini, and exits if it cannot.
  gitea: ({ hostname, files }) => {
    if (files.some((path) => path.endsWith("/app.ini"))) return {};
    const env = {
      // The installer would make its first visitor the administrator.
      GITEA__security__INSTALL_LOCK: "true",
      // As the installer does. Only a new app.ini takes this variable.
      LFS_START_SERVER: "true",
      GITEA__service__DISABLE_REGISTRATION: "true",
      // A second way to register, which the installer has switched on.
      GITEA__openid__ENABLE_OPENID_SIGNUP: "false",
      ...(hostname !== undefined && {
        GITEA__server__ROOT_URL: `https://${hostname}/`,
        GITEA__server__DOMAIN: hostname,
        GITEA__server__SSH_DOMAIN: hostname,
      }),
    };
    return { env };
  },
  jellyfin: ({ files, gatewayNetworks }) =>
    files.some((path) => path.endsWith("/network.xml"))
      ? {}
      : { setupScript: jellyfinSetup(gatewayNetworks) },
};

/** All settings of a ready-made application. */
export function readyMadeApp(use: ReadyMadeName, facts: AppFacts): ReadyMadeApp {
  const constant: ReadyMadeApp = readyMadeApps[use];
  const derived = derivedSettings[use]?.(facts);
  return { ...constant, ...derived, env: { ...constant.env, ...derived?.env } };
}
