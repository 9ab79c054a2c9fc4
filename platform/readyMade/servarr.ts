import { type EntryFacts, type ReadyMade, rewritten } from "./entry";
import {
  addressOf,
  connector,
  keysOf,
  type MediaAddress,
  mediaSiblings,
  portsOf,
  sharedMedia,
} from "./media";

/* Radarr, Sonarr and Prowlarr have one code base. Their images contain curl and jq. */

type Servarr = "radarr" | "sonarr" | "prowlarr";

export const servarrLogin = {
  login: "proxy",
  isForAdministrators: true,
  firstLogin: { user: "admin", secret: "ADMIN_PASSWORD", isReplacedByLogin: true },
  limits: () => ({ files: { "/config/config.xml": rewritten }, port: "[A-Z]+__SERVER__PORT" }),
} as const satisfies Partial<ReadyMade>;

/**
 * `api <path> [<option>…]`, `send <method> <path>` with the body as input, and `add <list> <implementation> <fields>`,
 * which keeps an existing entry of that implementation. No key becomes an argument.
 */
const functions = (use: Servarr): string => `api() {
  path=$1
  shift
  curl -sS --fail-with-body -m 120 -H @/dev/fd/3 "$@" \\
    "http://127.0.0.1:${portsOf(use).port}/api/${use === "prowlarr" ? "v1" : "v3"}/$path" 3<<EOF
X-Api-Key: $${use.toUpperCase()}__AUTH__APIKEY
EOF
}
send() {
  answer=$(api "$2" -X "$1" -H 'Content-Type: application/json' --data-binary @-) && return
  echo "$2 was refused:" >&2
  printf %s "$answer" | jq -r '.[]?.errorMessage?' >&2
  return 1
}
add() {
  present=$(api "$1")
  printf %s "$present" | jq -e --arg kind "$2" 'any(.implementation == $kind)' >/dev/null && return
  schema=$(api "$1/schema")
  printf %s "$schema" | jq --arg kind "$2" "$3"' as $own | first(.[] | select(.implementation == $kind))
    | .name = $kind | .enable = true | .fields |= map(.value = ($own[.name] // .value))' |
    send POST "$1?forceSave=true"
}`;

/** No variable sets a password. Until this has run, the login form accepts nobody. */
const firstUser = `host=$(api config/host)
printf %s "$host" | jq -e '.username // "" | length > 0' >/dev/null || printf %s "$host" |
  jq '.username = "admin" | .password = env.ADMIN_PASSWORD | .passwordConfirmation = env.ADMIN_PASSWORD' |
  send PUT config/host/1`;

/** @param lines of the script that connects it to `connected` */
export function servarrSettings(
  use: Servarr,
  { login }: EntryFacts,
  connected: readonly MediaAddress[],
  lines: readonly string[],
) {
  const prefix = use.toUpperCase();
  return {
    site: "home" as const,
    ...portsOf(use),
    env: {
      // `External` checks nothing: the proxy does.
      [`${prefix}__AUTH__METHOD`]: login ? "External" : "Forms",
      // The other value trusts private addresses, and the Gateway has one.
      [`${prefix}__AUTH__REQUIRED`]: "Enabled",
      [`${prefix}__LOG__ANALYTICSENABLED`]: "False",
    },
    secrets: { [`${prefix}__AUTH__APIKEY`]: { generate: 32 }, ADMIN_PASSWORD: { generate: 24 } },
    containers: [connector([functions(use), firstUser, ...lines].join("\n"), keysOf(connected))],
    user: 1000,
    health: "/ping",
  };
}

/** Radarr or Sonarr, with its library and qBittorrent. Prowlarr adds its indexers. */
export function librarySettings(use: "radarr" | "sonarr", facts: EntryFacts, library: string) {
  const clients = mediaSiblings(facts, "qbittorrent");
  // Only for a new installation, and only where the owner has kept the shared directory.
  const rootFolder = `folders=$(api rootfolder)
if [ -w /media ] && printf %s "$folders" | jq -e 'length == 0' >/dev/null; then
  mkdir -p ${library}
  echo '{"path": "${library}"}' | send POST rootfolder
fi`;
  const lines = clients.map(
    ({ host, port, keyVariable }) =>
      `add downloadclient QBittorrent '{host: "${host}", port: ${port}, username: "admin", password: env.${keyVariable}}'`,
  );
  return {
    ...servarrSettings(use, facts, clients, [rootFolder, ...lines]),
    calls: mediaSiblings(facts, "qbittorrent", "prowlarr").map(({ name }) => name),
    volumes: { "/config": 5 },
    sqlite: ["/config/*.db"],
    shared: sharedMedia,
    memoryMiB: 256,
    memoryLimitMiB: 2048,
  };
}

/** The line that makes Prowlarr copy its indexers to Radarr or Sonarr. */
export const syncedApplication = (prowlarr: string, { use, url, keyVariable }: MediaAddress) =>
  `add applications ${use === "radarr" ? "Radarr" : "Sonarr"} '{prowlarrUrl: "${addressOf("prowlarr", prowlarr).url}", baseUrl: "${url}", apiKey: env.${keyVariable}}'`;
