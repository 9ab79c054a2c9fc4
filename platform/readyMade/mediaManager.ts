import { besideHostname, type ReadyMade } from "./entry";
import { keysOf, type MediaAddress, mediaDirectories, mediaSiblings, sharedMedia } from "./media";

/** No setting closes the registration, and a registered user becomes verified by changing the own address. */
const closedServer = `from starlette.responses import JSONResponse

from media_manager.main import app as inner


async def app(scope, receive, send):
    is_closed = scope["type"] == "http" and "/auth/register" in scope["path"]
    handler = JSONResponse({"detail": "Registration is closed."}, 403) if is_closed else inner
    await handler(scope, receive, send)
`;

/** The image's script has these steps too, but starts the open server, with an example file. */
const start = `uv run --no-sync alembic upgrade head
exec uv run --no-sync uvicorn closed_server:app --host 0.0.0.0 --port 8000`;

/**
 * The first start creates the first of `admin_emails`, or this user, with the password "admin". A wrong password
 * gets 400.
 */
const administrator = "admin@example.com";
const replacePassword = `api=http://127.0.0.1:8000/api/v1
curl -fsS -m 60 -o /dev/null $api/health
user=$(uv run --no-sync python -c 'from media_manager.config import MediaManagerConfig
print([*MediaManagerConfig().auth.admin_emails, "${administrator}"][0])')
answer=$(curl -sS -m 60 -w '\\n%{http_code}' --data-urlencode "username=$user" -d password=admin $api/auth/jwt/login)
[ "$(echo "$answer" | tail -n 1)" != 400 ] || exit 0
token=$(echo "$answer" | sed -n 's/.*"access_token": *"\\([^"]*\\)".*/\\1/p')
printf '{"password": "%s"}' "$ADMIN_PASSWORD" | curl -fsS -m 60 -o /dev/null -X PATCH -H @/dev/fd/3 \\
  -H 'Content-Type: application/json' --data-binary @- $api/users/me 3<<EOF
Authorization: Bearer $token
EOF`;

/** Its variables have the prefix `MEDIAMANAGER_`, and two underscores between section and key. */
const section = (name: string, values: Readonly<Record<string, string>>) =>
  Object.fromEntries(
    Object.entries(values).map(([key, value]) => [`MEDIAMANAGER_${name}__${key}`, value]),
  );

const connection = ({ use, host, port, url, keyVariable }: MediaAddress) =>
  use === "prowlarr"
    ? section("INDEXERS__PROWLARR", { ENABLED: "true", URL: url, API_KEY: `$(${keyVariable})` })
    : section("TORRENTS__QBITTORRENT", {
        ENABLED: "true",
        HOST: `http://${host}`,
        PORT: String(port),
        USERNAME: "admin",
        PASSWORD: `$(${keyVariable})`,
        CATEGORY_SAVE_PATH: mediaDirectories.downloads,
      });

export const mediaManager: ReadyMade = {
  title: "MediaManager",
  purpose: "finds and files films and series",
  repositories: ["quay.io/maxdorninger/mediamanager"],
  database: "postgres",
  peakConnections: () => 35,
  login: { mode: "oidc", redirects: ["/api/v1/auth/oauth/callback"] },
  needsHostname: true,
  lanObstacle: besideHostname("returns each login to HTTPS"),
  firstLogin: {
    user: administrator,
    secret: "ADMIN_PASSWORD",
    note: "With your own admin_emails, the user is the first of them.",
  },
  limits: () => ({ data: "MEDIAMANAGER_MISC__[A-Z]+_DIRECTORY", port: "PORT" }),
  settings: (facts) => {
    const services = mediaSiblings(facts, "prowlarr", "qbittorrent");
    return {
      image: "quay.io/maxdorninger/mediamanager:1.12.3",
      site: "home",
      port: 8000,
      command: ["/bin/sh", "-ec", start],
      env: {
        // The cache is in the home of user 1000.
        UV_NO_CACHE: "1",
        // Only the image's script creates the default directory.
        LOG_FILE: "/tmp/media_manager.log",
        ...section("MISC", {
          FRONTEND_URL: "$(HYBRID_URL)",
          IMAGE_DIRECTORY: "/app/images",
          MOVIE_DIRECTORY: mediaDirectories.movies,
          TV_DIRECTORY: mediaDirectories.series,
          TORRENT_DIRECTORY: mediaDirectories.downloads,
        }),
        ...section("DATABASE", {
          HOST: "$(PGHOST)",
          PORT: "$(PGPORT)",
          USER: "$(PGUSER)",
          PASSWORD: "$(PGPASSWORD)",
          DBNAME: "$(PGDATABASE)",
        }),
        ...(facts.login &&
          section("AUTH__OPENID_CONNECT", {
            ENABLED: "true",
            NAME: "Login",
            CLIENT_ID: "$(OIDC_CLIENT_ID)",
            CLIENT_SECRET: "$(OIDC_CLIENT_SECRET)",
            CONFIGURATION_ENDPOINT: "$(OIDC_DISCOVERY_URL)",
          })),
        ...Object.fromEntries(services.flatMap((service) => Object.entries(connection(service)))),
      },
      secrets: {
        MEDIAMANAGER_AUTH__TOKEN_SECRET: { generate: 64 },
        ADMIN_PASSWORD: { generate: 24 },
        ...keysOf(services),
      },
      files: { "/app/closed_server.py": closedServer },
      setup: [{ name: "password", when: "beforeRoute", script: replacePassword }],
      calls: services.map(({ name }) => name),
      volumes: { "/app/images": 5 },
      shared: sharedMedia,
      user: 1000,
      memoryMiB: 256,
      memoryLimitMiB: 1024,
      health: "/api/v1/health",
    };
  },
};
