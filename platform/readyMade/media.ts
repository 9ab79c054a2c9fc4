import { type EntryFacts, siblingOf } from "./entry";

/* What the media applications share: one directory, and their addresses. */

export const mediaMount = "/media";

/** The ready-made applications whose shared directories at `mediaMount` are a media library. */
export const mediaApplications: readonly string[] = [
  "bazarr",
  "jellyfin",
  "mediamanager",
  "qbittorrent",
  "radarr",
  "sonarr",
];

/** One mount for downloads and libraries, so that an import is a hard link. Jellyfin has the same one. */
export const sharedMedia = { [mediaMount]: "media" } as const;

export const mediaDirectories = {
  downloads: "/media/downloads",
  movies: "/media/movies",
  series: "/media/series",
} as const;

const ports = { prowlarr: 9696, qbittorrent: 8080, radarr: 7878, sonarr: 8989 } as const;
export type MediaService = keyof typeof ports;

/** Other applications use the program's own port, which the proxy of the login does not cover. */
export const portsOf = (use: MediaService) => ({
  port: ports[use],
  ports: [{ port: ports[use] }],
});

/** An application at the address that those with its name in `calls` use. */
export function addressOf(use: MediaService, name: string) {
  const host = `${name}.${name}`;
  const variable = use === "qbittorrent" ? "ADMIN_PASSWORD" : `${use.toUpperCase()}__AUTH__APIKEY`;
  return {
    use,
    name,
    host,
    port: ports[use],
    url: `http://${host}:${ports[use]}`,
    /** Its API key; for qBittorrent, the password of `admin`. */
    key: { app: name, secret: variable },
    /** The variable for that key in a client. */
    keyVariable: `${use.toUpperCase()}_KEY`,
  };
}

export type MediaAddress = ReturnType<typeof addressOf>;

/** Those of these applications that the stack file has. */
export const mediaSiblings = (
  facts: EntryFacts,
  ...uses: readonly MediaService[]
): readonly MediaAddress[] =>
  uses.flatMap((use) => {
    const sibling = siblingOf(facts, use);
    return sibling === undefined ? [] : [addressOf(use, sibling.name)];
  });

export const keysOf = (siblings: readonly MediaAddress[]) =>
  Object.fromEntries(siblings.map(({ keyVariable, key }) => [keyVariable, key]));

/**
 * A container that repeats a script until it succeeds. It is no setup step, because an application must stay
 * available while another one is down.
 */
export const connector = (script: string, secrets: ReturnType<typeof keysOf>) => ({
  name: "connect",
  command: [
    "/bin/sh",
    "-c",
    `trap 'exit 0' TERM
until /bin/sh -ec "$0"; do sleep 15 & wait $!; done
echo connected
while :; do sleep 3600 & wait $!; done`,
    script,
  ],
  inheritEnv: true,
  secrets,
  memoryMiB: 8,
  memoryLimitMiB: 128,
});
