import { besideHostname, type ReadyMade } from "./entry";

/** The schema has the account guacadmin with a known password. One transaction creates it and changes that. */
const database = String.raw`psql --no-psqlrc --quiet --set ON_ERROR_STOP=1 --single-transaction --file - <<'SQL'
SELECT to_regclass('guacamole_user') IS NULL AS is_new \gset
\if :is_new
  \i /setup/schema.sql
  \getenv password ADMIN_PASSWORD
  UPDATE guacamole_user SET password_salt = sha256(gen_random_uuid()::text::bytea);
  UPDATE guacamole_user
    SET password_hash = sha256(convert_to(:'password' || upper(encode(password_salt, 'hex')), 'UTF8'));
\endif
SQL`;

export const guacamole: ReadyMade = {
  title: "Apache Guacamole",
  purpose: "RDP, VNC and SSH in the browser",
  repositories: ["docker.io/guacamole/guacamole"],
  releasedTogether: ["guacd"],
  database: "postgres",
  peakConnections: () => 10,
  // Its OIDC extension has only the implicit flow, and its header extension no groups.
  login: "proxy",
  lanObstacle: besideHostname("believes the X-Forwarded-For of each private address"),
  firstLogin: { user: "guacadmin", secret: "ADMIN_PASSWORD" },
  missing: ({ own }) =>
    own["egress"] === undefined
      ? [
          {
            key: "egress",
            expected: "the computers that Guacamole may connect to",
            edit: "add 'egress', such as [192.168.1.20:3389],",
          },
        ]
      : [],
  example: { egress: ["192.168.1.20:3389"] },
  staysAwake: () => "Knative would end each remote session after five minutes",
  settings: ({ hasLanAddress }) => ({
    image: "docker.io/guacamole/guacamole:1.6.0",
    site: "home",
    port: 8080,
    env: {
      WEBAPP_CONTEXT: "ROOT",
      GUACD_HOSTNAME: "127.0.0.1",
      // Otherwise, five wrong passwords ban the address of the Gateway, and so everyone.
      ...(!hasLanAddress && { REMOTE_IP_VALVE_ENABLED: "true" }),
      POSTGRESQL_HOSTNAME: "$(PGHOST)",
      POSTGRESQL_PORT: "$(PGPORT)",
      POSTGRESQL_DATABASE: "$(PGDATABASE)",
      POSTGRESQL_USERNAME: "$(PGUSER)",
      POSTGRESQL_PASSWORD: "$(PGPASSWORD)",
    },
    secrets: { ADMIN_PASSWORD: { generate: 24 } },
    scratch: ["/setup"],
    setup: [
      { name: "schema", script: "/opt/guacamole/bin/initdb.sh --postgresql >/setup/schema.sql" },
      {
        name: "database",
        image: "ghcr.io/cloudnative-pg/postgresql:18.7-standard-trixie",
        script: database,
      },
    ],
    containers: [
      {
        name: "guacd",
        image: "docker.io/guacamole/guacd:1.6.0",
        user: 1000,
        mounts: [],
        memoryMiB: 64,
        memoryLimitMiB: 1024,
      },
    ],
    user: 1001,
    memoryMiB: 512,
    memoryLimitMiB: 1024,
    health: "/",
  }),
};
