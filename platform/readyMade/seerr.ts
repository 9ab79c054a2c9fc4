import { type ReadyMade, rewritten, siblingOf } from "./entry";
import { connector, keysOf, type MediaAddress, mediaSiblings } from "./media";

/** A shell script that runs this code in the image's Node.js. */
const inNode = (code: string): string => `node --input-type=module <<'EOF'
const { env } = process;
async function call(url, key, body) {
  const headers = { "X-Api-Key": key, "Content-Type": "application/json" };
  const response = await fetch(url, { headers, ...(body && { method: "POST", body: JSON.stringify(body) }) });
  if (!response.ok) throw new Error(url + ": " + response.status + " " + (await response.text()));
  return response.json();
}
const seerr = (path, body) => call("http://127.0.0.1:5055/api/v1/" + path, env.API_KEY, body);
${code}
EOF`;

/** The first login names the media server, and becomes the administrator. 2 is Jellyfin, and 4 is no server. */
const firstLogin = inNode(`const { mediaServerType, initialized } = await seerr("settings/public");
if (mediaServerType === 4) {
  const url = new URL(env.JELLYFIN_URL);
  const useSsl = url.protocol === "https:";
  console.log("Logging in with JELLYFIN_USERNAME and JELLYFIN_PASSWORD, which must be of an administrator.");
  await seerr("auth/jellyfin", {
    username: env.JELLYFIN_USERNAME,
    password: env.JELLYFIN_PASSWORD,
    hostname: url.hostname,
    port: Number(url.port || (useSsl ? 443 : 80)),
    useSsl,
    urlBase: url.pathname.replace(/[/]$/, ""),
    serverType: 2,
  });
}
if (!initialized) await seerr("settings/initialize", {});`);

const connect = (managers: readonly MediaAddress[]): string =>
  inNode(`for (const [use, hostname, port, variable] of ${JSON.stringify(managers.map((manager) => [manager.use, manager.host, manager.port, manager.keyVariable]))}) {
  if ((await seerr("settings/" + use)).length > 0) continue;
  const apiKey = env[variable];
  const ask = (path) => call("http://" + hostname + ":" + port + "/api/v3/" + path, apiKey);
  const [profiles, [folder]] = await Promise.all([ask("qualityprofile"), ask("rootfolder")]);
  const profile = profiles.find(({ name }) => name === "HD-1080p") ?? profiles[0];
  await seerr("settings/" + use, {
    name: use, hostname, port, apiKey, useSsl: false, is4k: false, isDefault: true, syncEnabled: true, tags: [],
    activeProfileId: profile.id, activeProfileName: profile.name, activeDirectory: folder.path,
    ...(use === "radarr" ? { minimumAvailability: "released" } : { enableSeasonFolders: true }),
  });
}`);

export const seerr: ReadyMade = {
  title: "Seerr",
  purpose: "requests for films and series",
  repositories: [
    "ghcr.io/seerr-team/seerr",
    "docker.io/fallenbagel/jellyseerr",
    "docker.io/sctx/overseerr",
    "lscr.io/linuxserver/overseerr",
  ],
  lowestSafe: [
    {
      versions: ["3.5.2"],
      advisory: "CVE-2026-130874",
      impact: "anyone who reaches it can fill its volume",
    },
  ],
  firstLogin: {
    user: "admin",
    secret: "JELLYFIN_PASSWORD",
    note: "This is Jellyfin's administrator. Select its libraries under Settings > Jellyfin.",
  },
  missing: (facts) =>
    siblingOf(facts, "jellyfin") !== undefined || facts.variables.includes("JELLYFIN_URL")
      ? []
      : [
          {
            key: "env.JELLYFIN_URL",
            expected: "the Jellyfin server, whose users log in to Seerr",
            edit: "add the application {use: jellyfin}, or set JELLYFIN_URL and JELLYFIN_USERNAME in 'env'",
          },
        ],
  example: { env: { JELLYFIN_URL: "https://media.example.net" } },
  limits: () => ({
    files: { "/app/config/settings.json": rewritten },
    data: "CONFIG_DIRECTORY",
    port: "PORT",
  }),
  settings: (facts) => {
    const managers = mediaSiblings(facts, "radarr", "sonarr");
    const jellyfin = facts.variables.includes("JELLYFIN_URL")
      ? undefined
      : siblingOf(facts, "jellyfin")?.name;
    return {
      image: "ghcr.io/seerr-team/seerr:v3.5.2",
      site: "home",
      port: 5055,
      env: {
        JELLYFIN_USERNAME: "admin",
        ...(jellyfin !== undefined && { JELLYFIN_URL: `http://${jellyfin}.${jellyfin}` }),
      },
      secrets: {
        API_KEY: { generate: 48 },
        JELLYFIN_PASSWORD:
          jellyfin === undefined
            ? { config: "jellyfinPassword" }
            : { app: jellyfin, secret: "ADMIN_PASSWORD" },
      },
      setup: [{ name: "administrator", when: "beforeRoute", script: firstLogin }],
      containers: managers.length === 0 ? [] : [connector(connect(managers), keysOf(managers))],
      calls: [jellyfin ?? [], managers.map(({ name }) => name)].flat(),
      volumes: { "/app/config": 1 },
      sqlite: ["/app/config/db/*.sqlite3"],
      user: 1000,
      memoryMiB: 384,
      memoryLimitMiB: 1024,
      // `/api/v1/status` asks GitHub.
      health: "/api/v1/settings/public",
    };
  },
};
