import { images } from "../../catalog/images";
import { allauthProviders } from "./allauth";
import type { ReadyMade } from "./entry";

const data = "/home/inventree/data";
const filesPort = 8081;

/** InvenTree serves no uploads itself, and answers at /auth/ whether a request has a session. */
const caddyfile = `{
	admin off
	auto_https off
}
:${filesPort} {
	handle_path /static/* {
		root * ${data}/static
		file_server
	}
	handle_path /media/* {
		forward_auth 127.0.0.1:8000 {
			uri /auth/
		}
		header Content-Disposition attachment
		root * ${data}/media
		file_server
	}
}
`;

/** Migrations and static files take minutes, so they run once for each image. */
const update = `marker=${data}/updated-to
if [ -z "$INVENTREE_COMMIT_HASH" ] || ! grep -qsx "$INVENTREE_COMMIT_HASH" $marker; then
  /bin/bash ./init.sh invoke update --skip-backup
  echo "$INVENTREE_COMMIT_HASH" >$marker
fi`;

/** The server derives the permissions from these roles when it starts. It also starts without them. */
const adminGroup = `python3 "$INVENTREE_BACKEND_DIR/InvenTree/manage.py" shell -c '
import os
from django.contrib.auth.models import Group
from users.models import RuleSet
from users.ruleset import RULESET_NAMES
group, _ = Group.objects.get_or_create(name=os.environ["OIDC_ADMIN_GROUP"])
rights = dict(can_view=True, can_add=True, can_change=True, can_delete=True)
for name in RULESET_NAMES:
    RuleSet.objects.update_or_create(group=group, name=name, defaults=rights)
' || echo "The group $OIDC_ADMIN_GROUP got no roles. Give them to it as admin." >&2`;

/** A login ignores each group that the map lacks. Kubernetes would take a `$` in a name for a reference. */
function groupMap(own: readonly string[] = []): string {
  const names = [
    '"$(OIDC_ADMIN_GROUP)"',
    '"$(OIDC_USER_GROUP)"',
    ...own.map((name) => JSON.stringify(name).replaceAll("$", "\\u0024")),
  ];
  return `{${names.map((name) => `${name}:${name}`).join(",")}}`;
}

export const inventree: ReadyMade = {
  title: "InvenTree",
  purpose: "inventory of parts",
  repositories: ["docker.io/inventree/inventree", "ghcr.io/inventree/inventree"],
  database: "postgres",
  peakConnections: (env) => 4 * Number(env["INVENTREE_GUNICORN_WORKERS"]) + 6,
  login: { mode: "oidc", redirects: ["/accounts/sso/login/callback/"] },
  needsHostname: true,
  lanObstacle: () =>
    "needs a host name, which joins its pages with its styles and uploads on a second port",
  firstLogin: { user: "admin", secret: "INVENTREE_ADMIN_PASSWORD" },
  // `invoke update` collects the static files with `--clear`.
  cleans: {
    directories: [`${data}/static`],
    startedMark: `\${INVENTREE_CONFIG_FILE:-${data}/config.yaml}`,
  },
  limits: () => ({
    user: "its Python packages are in /root",
    variables: { "INVENTREE_(STATIC|MEDIA)_ROOT": `its file server reads only ${data}` },
    data: "INVENTREE_BACKUP_DIR",
    port: "INVENTREE_WEB_PORT",
  }),
  settings: ({ login, groups, relay, variables }) => ({
    image: "docker.io/inventree/inventree:1.5.7",
    site: "home",
    port: 8000,
    routes: { "/static": filesPort, "/media": filesPort },
    env: {
      INVENTREE_SITE_URL: "$(HYBRID_URL)",
      INVENTREE_USE_X_FORWARDED_PROTO: "True",
      INVENTREE_SESSION_COOKIE_SECURE: "True",
      INVENTREE_AUTO_UPDATE: "True",
      INVENTREE_GUNICORN_WORKERS: "2",
      INVENTREE_BACKGROUND_WORKERS: "1",
      INVENTREE_DB_ENGINE: "postgresql",
      INVENTREE_DB_HOST: "$(PGHOST)",
      INVENTREE_DB_PORT: "$(PGPORT)",
      INVENTREE_DB_NAME: "$(PGDATABASE)",
      INVENTREE_DB_USER: "$(PGUSER)",
      INVENTREE_DB_PASSWORD: "$(PGPASSWORD)",
      INVENTREE_ADMIN_USER: "admin",
      INVENTREE_ADMIN_EMAIL: "admin@$(HYBRID_HOSTNAME)",
      ...(login && {
        INVENTREE_SOCIAL_BACKENDS: "allauth.socialaccount.providers.openid_connect",
        INVENTREE_SOCIAL_PROVIDERS: allauthProviders,
        INVENTREE_GLOBAL_SETTINGS: JSON.stringify({
          LOGIN_ENABLE_SSO: true,
          LOGIN_ENABLE_SSO_REG: true,
          LOGIN_SIGNUP_SSO_AUTO: true,
          LOGIN_ENABLE_SSO_GROUP_SYNC: true,
          SSO_GROUP_KEY: "$(OIDC_GROUPS_CLAIM)",
          SSO_GROUP_MAP: groupMap(groups),
        }),
        // It creates no account without a way to send mail. This one discards it.
        ...(!relay &&
          !variables.includes("INVENTREE_EMAIL_HOST") && {
            INVENTREE_EMAIL_BACKEND: "django.core.mail.backends.dummy.EmailBackend",
          }),
      }),
      ...(relay && {
        INVENTREE_EMAIL_HOST: "$(SMTP_HOST)",
        INVENTREE_EMAIL_PORT: "$(SMTP_PORT)",
        INVENTREE_EMAIL_USERNAME: "$(SMTP_USERNAME)",
        INVENTREE_EMAIL_PASSWORD: "$(SMTP_PASSWORD)",
        INVENTREE_EMAIL_SENDER: "$(SMTP_FROM)",
        INVENTREE_EMAIL_TLS: String(relay.security === "starttls"),
        INVENTREE_EMAIL_SSL: String(relay.security === "tls"),
      }),
    },
    ...(relay && { smtp: true }),
    secrets: { INVENTREE_ADMIN_PASSWORD: { generate: 24 } },
    files: { "/etc/caddy/Caddyfile": caddyfile },
    setup: [
      { name: "update", script: update },
      ...(login ? [{ name: "groups", script: adminGroup }] : []),
    ],
    containers: [
      { name: "worker", args: ["invoke", "worker"], inheritEnv: true, memoryMiB: 512 },
      { name: "files", image: images.caddy, port: filesPort, memoryMiB: 32, memoryLimitMiB: 128 },
    ],
    volumes: { [data]: 10 },
    podSecurity: "baseline",
    user: 0,
    memoryMiB: 512,
    memoryLimitMiB: 1536,
    startSeconds: 1200,
    health: "/api/system/health/",
    healthHost: true,
  }),
};
