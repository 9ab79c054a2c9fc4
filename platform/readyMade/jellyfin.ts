import { jellyfinSetup } from "./jellyfinSetup";
import type { EntryFacts, ReadyMade } from "./entry";
import { isWithin } from "./foreignFiles";

const dataDirectory = `directory="\${JELLYFIN_DATA_DIR:-/config}"`;
/** Exists from before the first start until the wizard is complete. Jellyfin refuses unknown files `.jellyfin-…`. */
const mark = '"$directory/.new-installation"';

/**
 * An installation with users can have an open wizard too, which replaces the name and password of its first user. So
 * only a volume without a database counts as new.
 */
const markIfNew = `${dataDirectory}
for database in "$directory"/data/*.db; do [ ! -e "$database" ] || exit 0; done
mkdir -p "$directory"
: >${mark}`;

/** Completes the wizard, whose first visitor would become the administrator. Its paths answer 200 only until then. */
const administrator = (port: number): string => `${dataDirectory}
[ -e ${mark} ] || exit 0
ask() {
  path=$1
  shift
  curl -s -m 60 -o /dev/null -w '%{http_code}' -H 'Content-Type: application/json' "$@" "http://127.0.0.1:${port}/Startup/$path"
}
status=$(ask User)
case $status in 200) ;; 3?? | 4??) exec rm ${mark} ;; *) exit 1 ;; esac
status=$(printf '{"Name": "admin", "Password": "%s"}' "$ADMIN_PASSWORD" | ask User --data-binary @-)
# 403: an earlier attempt has set the password, and the version is 12 or later.
case $status in 204 | 403) ;; *) exit 1 ;; esac
[ "$(ask Complete -d '')" = 204 ]
rm ${mark}`;

/** Edits the stored acceleration. Jellyfin adds the defaults to a new file. */
const transcoding = (
  edit: string,
): string => `file=\${JELLYFIN_CONFIG_DIR:-/config/config}/encoding.xml
tag=HardwareAccelerationType
mkdir -p "\${file%/*}"
[ -s "$file" ] || echo "<EncodingOptions><$tag>none</$tag></EncodingOptions>" >"$file"
sed -i "${edit}" "$file"`;

/** Replaces no acceleration, and one whose hardware the pod lacks. */
function accelerationEdit({ gpu, graphics, devices }: EntryFacts["own"]): string | undefined {
  const off =
    graphics === false && devices === undefined ? "s/<$tag>\\(vaapi\\|qsv\\)</<$tag>none</;" : "";
  if (gpu === true) return `${off}s|<$tag>none<|<$tag>nvenc<|`;
  if (graphics !== true) return off || undefined;
  return "s/<$tag>\\(none\\|nvenc\\)</<$tag>vaapi</;s|/dev/dri/renderD[0-9]*<|/dev/dri/renderD128<|";
}

/**
 * Jellyfin exits without 2 GiB free in /cache, before it deletes its transcodes, whose names start with an MD5 sum.
 * A setup step would not run again after a crash.
 */
const start = `find /cache/transcodes -maxdepth 1 -type f -name '${"[0-9a-f]".repeat(32)}*' -delete 2>/dev/null
exec /jellyfin/jellyfin "$@"`;

/** Never in a share. Other images, and versions before 10.9, have another entry point. */
const deletesTranscodes = ({ image, version, shared, mounts }: EntryFacts["own"]): boolean =>
  (typeof image !== "string" || /jellyfin\/jellyfin([:@]|$)/.test(image)) &&
  !/(^|:)v?10\.[0-8]\b/.test(String(version ?? image)) &&
  mounts === undefined &&
  !Object.keys(shared ?? {}).some((at) => isWithin("/cache/transcodes", at));

function setupSteps({ own, files }: EntryFacts) {
  const { image, port } = own;
  // Another image may lack curl, and has other paths.
  if (typeof image === "string" && !image.includes("jellyfin/jellyfin")) return [];
  const script = administrator(typeof port === "number" ? port : 8096);
  const hasOwnFile = files.some((path) => path.endsWith("/encoding.xml"));
  const edit = hasOwnFile ? undefined : accelerationEdit(own);
  return [
    ...(edit === undefined ? [] : [{ name: "transcoding", script: transcoding(edit) }]),
    { name: "installation", script: markIfNew, memoryLimitMiB: 64 },
    { name: "administrator", when: "beforeRoute", script },
  ];
}

export const jellyfin: ReadyMade = {
  title: "Jellyfin",
  purpose: "media server",
  repositories: [
    "ghcr.io/jellyfin/jellyfin",
    "docker.io/jellyfin/jellyfin",
    "lscr.io/linuxserver/jellyfin",
  ],
  lowestSafe: [
    {
      versions: ["12.0"],
      advisory: "CVE-2026-126499",
      impact: "requests for libraries can delete or move other directories",
    },
  ],
  volumesAreReplaced: true,
  firstLogin: {
    user: "admin",
    secret: "ADMIN_PASSWORD",
    note: "An installation that had an administrator before keeps that one. Add libraries in the dashboard.",
  },
  // Daily tasks delete old files, and each start empties /cache/transcodes.
  cleans: {
    directories: ["/cache", "/config/log"],
    startedMark: "${JELLYFIN_DATA_DIR:-/config}/data",
  },
  limits: () => ({ data: "JELLYFIN_(DATA|CONFIG)_DIR", minimumGiB: { "/config": 3, "/cache": 3 } }),
  settings: (facts) => ({
    image: "ghcr.io/jellyfin/jellyfin:12.4",
    site: "home",
    port: 8096,
    ...(deletesTranscodes(facts.own) && { command: ["/bin/sh", "-c", start, "jellyfin"] }),
    volumes: { "/config": 20, "/cache": 20 },
    sqlite: ["/config/data/*.db"],
    skipBackup: ["/cache"],
    user: 1000,
    memoryMiB: 1024,
    memoryLimitMiB: 8192,
    // During a migration, /health returns 200, and this path 503.
    health: "/Branding/Configuration",
    secrets: { ADMIN_PASSWORD: { generate: 24 } },
    setup: setupSteps(facts),
    ...(!facts.files.some((path) => path.endsWith("/network.xml")) && {
      setupScript: jellyfinSetup(facts.gatewayNetworks),
    }),
  }),
};
