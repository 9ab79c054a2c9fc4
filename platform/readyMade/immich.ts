import { type EntryFacts, type ReadyMade, type Relay, trustedProxies } from "./entry";

const port = 2283;
const administrator = "admin@example.com";
const configFile = "/etc/immich/config.json";

/** Its first visitor would become the administrator. The page that ends the maintenance mode needs the route. */
const createAdministrator = `node --input-type=module -e '
const api = "http://127.0.0.1:${port}/api";
const call = async (path, options) => {
  const response = await fetch(api + path, options);
  if (!response.ok) throw new Error(path + ": " + response.status);
  return response.json();
};
const { isInitialized, maintenanceMode } = await call("/server/config");
if (!isInitialized && !maintenanceMode) {
  const { ADMIN_EMAIL: email, ADMIN_PASSWORD: password } = process.env;
  const body = JSON.stringify({ email, password, name: "Administrator" });
  await call("/auth/admin-sign-up", { method: "POST", headers: { "content-type": "application/json" }, body });
}'`;

const oauth = {
  enabled: true,
  autoRegister: true,
  issuerUrl: "$(OIDC_ISSUER|json)",
  clientId: "$(OIDC_CLIENT_ID|json)",
  clientSecret: "$(OIDC_CLIENT_SECRET|json)",
  scope: "$(OIDC_SCOPES|json)",
  roleClaim: "roles",
};

const smtp = ({ security }: Relay) => ({
  enabled: true,
  from: "$(SMTP_FROM|json)",
  transport: {
    host: "$(SMTP_HOST|json)",
    port: "$(SMTP_PORT)",
    secure: security === "tls",
    username: "$(SMTP_USERNAME|json)",
    password: "$(SMTP_PASSWORD|json)",
  },
});

/** No variable configures the login or mail. */
const configuration = (
  { hostname, hasLanAddress, login }: EntryFacts,
  relay: Relay | undefined,
): string =>
  JSON.stringify({
    ...((hostname !== undefined || hasLanAddress) && {
      server: { externalDomain: "$(HYBRID_URL|json)" },
    }),
    ...(login && { oauth }),
    ...(relay && { notifications: { smtp: smtp(relay) } }),
  }).replace('"$(SMTP_PORT)"', "$(SMTP_PORT)");

/**
 * Adds the keys of each section to the stored settings: with IMMICH_CONFIG_FILE, Immich would ignore all of those. The
 * image has psql for its backups. The request makes the server read the settings again.
 */
const storeSettings = `psql --no-psqlrc --quiet --set ON_ERROR_STOP=1 --set VERBOSITY=terse --file - <<'SQL'
\\set ours \`cat ${configFile}\`
INSERT INTO system_metadata AS stored (key, value) VALUES ('system-config', :'ours')
ON CONFLICT (key) DO UPDATE SET value = stored.value || (
  SELECT jsonb_object_agg(section.key, coalesce(stored.value -> section.key, '{}') || section.value)
  FROM jsonb_each(excluded.value) AS section
);
SQL
node -e 'fetch("http://127.0.0.1:${port}/api/server/config")'`;

/**
 * The queue is not restored, and its waiting jobs would delete restored photos again. A restored database has a new
 * OID. A full queue needs the mark too. The image has Bash.
 */
const dropStaleJobs = String.raw`bash -e <<'END'
oid=$(psql --no-psqlrc -At --command 'SELECT oid FROM pg_database WHERE datname = current_database()')
lua="#!lua flags=allow-oom\nif (redis.call('GET', KEYS[1]) or '$oid') ~= '$oid' then redis.call('FLUSHALL') end redis.call('SET', KEYS[1], '$oid') return 1"
exec 3<>"/dev/tcp/$REDIS_HOST/$REDIS_PORT"
echo "EVAL \"$lua\" 1 hybrid:database" >&3
read -r answer <&3
[[ $answer = :1* ]] || { echo "Valkey: $answer"; exit 1; }
END`;

/** Where Immich gets our settings from. The step cannot reach a database of the owner. */
function sourceOf({ login, relay, files, variables, own }: EntryFacts) {
  const hasOwnFile = files.includes(configFile) || configFile in Object(own["secretFiles"]);
  if (hasOwnFile || variables.includes("IMMICH_CONFIG_FILE")) return "file";
  if (variables.includes("DB_URL")) return login ? "file" : undefined;
  return login || relay !== undefined ? "database" : undefined;
}

export const immich: ReadyMade = {
  title: "Immich",
  purpose: "photos and videos",
  repositories: ["ghcr.io/immich-app/immich-server", "ghcr.io/immich-app/immich-machine-learning"],
  releasedTogether: ["machine-learning"],
  lowestSafe: [
    {
      versions: ["3.2.4"],
      advisory: "CVE-2026-105764",
      impact: "a user's upload can run code on the server",
    },
    {
      versions: ["3.4.0"],
      advisory: "CVE-2026-144667",
      impact: "a shared link reveals which files its owner has",
    },
  ],
  // It uses pgvector where VectorChord is absent, so the standard image is enough.
  database: {
    site: "home",
    extensions: ["vector", "cube", "earthdistance"],
    memoryMiB: 1024,
    sizeGiB: 20,
  },
  peakConnections: () => 20,
  login: {
    mode: "oidc",
    redirects: ["/auth/login", "/user-settings", "app.immich:///oauth-callback"],
  },
  firstLogin: {
    user: administrator,
    secret: "ADMIN_PASSWORD",
    note: "Change the address and the password in the account settings.",
  },
  limits: () => ({
    variables: {
      UPLOAD_LOCATION: "only its compose file reads it; the photos are in /data",
      "DB_(HOSTNAME|USERNAME|PASSWORD|DATABASE_NAME)": "DB_URL overrides it",
      "IMMICH_ALLOW_SETUP=false": "a new Immich would get no administrator",
    },
    data: "IMMICH_MEDIA_LOCATION",
    port: "IMMICH_PORT",
  }),
  settings(facts) {
    const source = sourceOf(facts);
    const isStored = source === "database";
    // The step must not empty a Redis of the owner.
    const hasOurStores = !facts.variables.some((name) => /^(DB_URL$|REDIS_)/.test(name));
    const relay = isStored ? facts.relay : undefined;
    return {
      image: "ghcr.io/immich-app/immich-server:v3.4.2",
      site: "home",
      port,
      cache: "valkey",
      // Its queue. The jobs of 125,000 waiting photos take 108 MB.
      cacheMiB: 512,
      cacheDirectory: "/cache/valkey",
      env: {
        DB_URL: "$(DATABASE_URL)",
        DB_VECTOR_EXTENSION: "pgvector",
        REDIS_HOSTNAME: "$(REDIS_HOST)",
        IMMICH_MACHINE_LEARNING_URL: "http://127.0.0.1:3003",
        IMMICH_TRUSTED_PROXIES: trustedProxies(facts.gatewayNetworks),
        ADMIN_EMAIL: administrator,
        ...(source === "file" && { IMMICH_CONFIG_FILE: configFile }),
      },
      secrets: { ADMIN_PASSWORD: { generate: 24 } },
      ...(relay && { smtp: true }),
      ...((facts.login || relay) && { templates: { [configFile]: configuration(facts, relay) } }),
      containers: [
        {
          name: "machine-learning",
          image: "ghcr.io/immich-app/immich-machine-learning:v3.4.2",
          env: { IMMICH_HOST: "127.0.0.1", HOME: "/cache" },
          mounts: ["/cache"],
          memoryMiB: 512,
          memoryLimitMiB: 4096,
        },
      ],
      setup: [
        {
          name: "administrator",
          when: "beforeRoute",
          script: isStored ? `${createAdministrator}\n${storeSettings}` : createAdministrator,
          mounts: isStored ? [configFile] : [],
        },
        ...(hasOurStores ? [{ name: "queue", script: dropStaleJobs, mounts: [] }] : []),
      ],
      volumes: { "/data": 200, "/cache": 10 },
      skipBackup: ["/cache"],
      user: 1000,
      memoryMiB: 1536,
      memoryLimitMiB: 4096,
      // The first start imports the names of places.
      startSeconds: 900,
      health: "/api/server/ping",
    };
  },
};
